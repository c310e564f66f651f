import assert from "node:assert/strict";
import { checkEcho } from "../../checks/workloads/echo.ts";
import { type Event, history, op } from "@glomers/test-support/histories";

Deno.test("echo: a reply with a different payload is invalid", () => {
  const good = op(0, "echo", "a", { type: "echo_ok", echo: "a" });
  const bad = op(0, "echo", "b", { type: "echo_ok", echo: "a" });
  assert.equal(checkEcho(history(...good)).valid, true);
  assert.equal(checkEcho(history(...good, ...bad)).valid, false);
});

Deno.test("echo: a request that an injected fault dropped needs no reply", () => {
  const [invoke, timedOut] = op(0, "echo", "a", undefined, "info", {
    node: "n0",
  });
  const drop = (src: string, dest: string): Event => ({
    process: "nemesis",
    type: "info",
    f: "drop",
    byHand: true,
    value: { message: 7, src, dest },
  });
  const good = op(1, "echo", "b", { type: "echo_ok", echo: "b" });
  const isValid = (...between: Event[]) =>
    checkEcho(history(invoke, ...between, timedOut, ...good)).valid;
  assert.equal(isValid(drop("c1", "n0")), true);
  assert.equal(isValid(drop("n0", "c1")), true);
  assert.equal(isValid(), false);
  assert.equal(isValid(drop("c1", "n1")), false, "a drop at another node");
  assert.equal(isValid(drop("n1", "n0")), false, "a drop between nodes");
});
