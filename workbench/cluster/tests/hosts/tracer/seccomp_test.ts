/** Tests the filter that selects the system calls at which a program stops. */
import assert from "node:assert/strict";
import { needs } from "@glomers/test-support";

const RETURN = 0x06;
const TRACE = 0x7ff00000;

/** Interprets a filter after its first instruction, which loads the call. */
function decide(filter: Int32Array, call: number) {
  for (let at = 1, steps = 1;; at++, steps++) {
    const [code, operand] = filter.subarray(2 * at);
    assert.notEqual(code, undefined, "a jump leaves the filter");
    if ((code & 0xffff) === RETURN) return { action: operand, steps };
    at += call >= operand ? code >> 16 & 0xff : code >>> 24;
  }
}

Deno.test(
  "tracer: the filter stops exactly the calls with a handler, in a few steps",
  needs("linux-x64"),
  async () => {
    const { assembleFilter } = await import(
      "../../../hosts/tracer/linux/seccomp.ts"
    );
    const { handlers } = await import("../../../hosts/tracer/calls/table.ts");
    const filter = assembleFilter(handlers.keys());
    for (let call = 0; call < 1024; call++) {
      const { action, steps } = decide(filter, call);
      assert.equal(action === TRACE, handlers.has(call), `call ${call}`);
      assert.ok(steps <= 10, `call ${call} takes ${steps} steps`);
    }
  },
);
