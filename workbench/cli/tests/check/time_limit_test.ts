/** `check --time-limit`, with limits that do not depend on the machine. */
import assert from "node:assert/strict";
import { stringifyJson } from "@glomers/common";
import { assertMentions, needs } from "@glomers/test-support";
import { type Event, history, op } from "@glomers/test-support/histories";
import { CheckFolder } from "@glomers/test-support/system";

/** A limit that has passed before any search begins. */
const EXPIRED = ["--time-limit", "1e-9"];

const lines = (...events: Event[][]): string[] =>
  history(...events.flat()).map((event) => stringifyJson(event));

const write = (value: unknown): Event[] =>
  op(0, "txn", [["w", "x", value]], [["w", "x", value]]);
const read = (value: unknown): Event[] =>
  op(1, "txn", [["r", "x", null]], [["r", "x", value]]);

Deno.test(
  "check: the time limit makes an unfinished search unknown, and 0 lifts it",
  needs("slow"),
  async () => {
    using folder = new CheckFolder();
    const log = Deno.readTextFileSync("checkers/tests/txn/postgres_log.csv");
    folder.write("log.csv", log.trimEnd());
    const args = [
      "log.csv",
      "--map=transaction=txn_id",
      "--database=postgres",
      "--consistency-models=serializable",
      "--no-report",
    ];
    const limited = await folder.check(...args, ...EXPIRED);
    assert.equal(limited.code, 2);
    assertMentions(limited.out, "--time-limit");
    assert.equal((await folder.check(...args, "--time-limit", "0")).code, 1);
  },
);

Deno.test(
  "check: an anomaly that needs no search is reported after the time limit",
  needs("slow"),
  async () => {
    using folder = new CheckFolder();
    folder.write(
      "h.jsonl",
      ...lines(write(1), write(2), read(1), write(null), read(null)),
    );
    const { code, out } = await folder.check(
      "h.jsonl",
      "--no-report",
      "--all-levels",
      ...EXPIRED,
    );
    assert.equal(code, 1);
    assertMentions(out, "--time-limit", "G-single-item-realtime");
  },
);
