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
      return realProcess().stderr.columns;
    },
  },
};

export default new Proxy(quick, {
  get: (_, name) => Reflect.get(name in quick ? quick : realProcess(), name),
});
