/** Tests the notes about weak tests and leftover data. */
import assert from "node:assert/strict";
import { type History, type Op } from "@glomers/checkers/history";
import {
  leftoverNotes,
  lowContentionNotes,
} from "../../run/verdict/key_usage.ts";

/** Builds a history in which client 0 writes a value and client 1 reads it. */
const historyOf = (...processes: number[]): History =>
  processes.map((process, index): Op => ({
    type: processes.indexOf(process) === index ? "invoke" : "ok",
    f: process === 0 ? "write" : "read",
    value: [0, 1],
    process,
    index,
    time: index,
  }));

Deno.test("key usage: a test without overlaps is weak", () => {
  assert.equal(lowContentionNotes(historyOf(0, 0, 1, 1), "lin-kv").length, 1);
  assert.deepEqual(lowContentionNotes(historyOf(0, 1, 0, 1), "lin-kv"), []);
});

Deno.test("key usage: a value that is read before its write is a leftover", () => {
  assert.equal(leftoverNotes(historyOf(1, 1, 0, 0), "lin-kv").length, 1);
  assert.deepEqual(leftoverNotes(historyOf(1, 0, 1, 0), "lin-kv"), []);
});
