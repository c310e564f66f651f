import assert from "node:assert/strict";
import { redirectConsole } from "@glomers/maelstrom/basics";

Deno.test("console: only protocol messages reach stdout", () => {
  const original = { ...console };
  const [printed, logged]: unknown[][] = [[], []];
  const message = '{"src":"n0","dest":"c0","body":{}}';
  try {
    console.log = (text) => void printed.push(text);
    redirectConsole((text) => logged.push(text), () => "n0");
    for (const method of ["log", "info", "debug"] as const) {
      console[method](method);
    }
    console.log(message);
    const printing = /^(clear|count|dir|group|table|time)/;
    for (const [name, method] of Object.entries(original)) {
      if (!printing.test(name)) continue;
      assert.notEqual(Reflect.get(console, name), method, name);
    }
  } finally {
    Object.assign(console, original);
  }
  assert.deepEqual([printed, logged], [[message], ["log", "info", "debug"]]);
});
