/**
 * Replaces `node:process`.
 *
 * @module
 */
import { realProcess } from "./on_demand.ts";

/** The properties that are available without loading the real module. */
const quick = {
  pid: Deno.pid,
  exit: Deno.exit,
  env: new Proxy({}, {
    get: (_, name) => Deno.env.get(String(name)),
    set: (_, name, value) => Reflect.set(realProcess().env, name, value),
  }),
  stderr: {
    get isTTY() {
      return Deno.stderr.isTerminal();
    },
    get columns() {
      try {
        return Deno.consoleSize().columns;
      } catch {
        return undefined; // No terminal is attached.
      }
    },
  },
};

export default new Proxy(quick, {
  get: (_, name) => Reflect.get(name in quick ? quick : realProcess(), name),
});
