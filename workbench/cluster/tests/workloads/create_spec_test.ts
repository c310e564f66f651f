/** Tests the advice for a custom workload whose types nothing has checked. */
import assert from "node:assert/strict";
import { createSpec, once, type Workload } from "../../workloads/workload.ts";

for (const name of ["generator", "finalGenerator"]) {
  Deno.test(`workload: a plain function as the ${name} gets advice`, () => {
    const create = () => ({
      generator: once({ f: "read" }),
      [name]: () => ({ f: "read" }),
    });
    assert.throws(
      () =>
        createSpec({ name: "mine", create } as unknown as Workload, undefined!),
      {
        name: "UnusableError",
        message: new RegExp(
          `The ${name} of the workload mine .*next: yourFunction`,
        ),
      },
    );
  });
}
