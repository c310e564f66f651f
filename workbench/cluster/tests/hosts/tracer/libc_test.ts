/** Tests how the tracer handles the errors of its own calls to glibc. */
import assert from "node:assert/strict";
import { needs } from "@glomers/test-support";

Deno.test(
  "tracer: an overwritten errno does not end a run, but a lasting error does",
  needs("linux-x64"),
  async () => {
    const { libc, retryInterrupted } = await import(
      "../../../hosts/tracer/linux/libc.ts"
    );
    const fail = () => libc.close(-1);
    let calls = 0;
    retryInterrupted("close", () => ++calls === 1 ? fail() : 0);
    assert.equal(calls, 2);
    assert.throws(() => retryInterrupted("close", fail), /EBADF/);
  },
);
