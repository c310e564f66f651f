/** Tests transactions whose steps are known only when they complete. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { needs } from "@glomers/test-support";
import { chunksOf, jsonLines } from "@glomers/test-support/histories";
import { folderWith } from "@glomers/test-support/system";
import {
  recorder,
  Refused,
  transactions,
} from "../../../examples/recorder/recorder.ts";
import { check, readHistory } from "../../mod.ts";

const EXAMPLES = new URL("../../../examples/recorder/", import.meta.url);

/** How a writer ends, and the verdict if its version is read afterward. */
const ENDINGS = [["commit", true], ["timeout", true], [
  "refusal",
  false,
]] as const;

async function verdictOn(text: string): Promise<boolean | "unknown"> {
  return check(await readHistory(chunksOf(text)), "rw-register").valid;
}

Deno.test("the TypeScript recorder keeps a transaction's writes, however it ends", async () => {
  for (const [ending, expected] of ENDINGS) {
    using folder = folderWith({});
    const path = `${folder.path}/history.jsonl`;
    const transact = transactions(recorder(path));
    let version: number | undefined;
    const isKnown = await transact(0, (transaction) => {
      transaction.read("x", undefined);
      version = transaction.write("x");
      if (ending === "commit") return Promise.resolve();
      return Promise.reject(ending === "refusal" ? new Refused() : new Error());
    });
    assert.equal(isKnown, ending !== "timeout");
    await transact(1, (reader) => Promise.resolve(reader.read("x", version)));
    assert.equal(
      await verdictOn(Deno.readTextFileSync(path)),
      expected,
      ending,
    );
  }
});

const PYTHON = `
import sys
from recorder import Recorder, Refused

recorder, versions = Recorder(sys.argv[2]), []

def write(transaction):
    transaction.read("x", None)
    versions.append(transaction.write("x"))
    if sys.argv[1] != "commit":
        raise Refused() if sys.argv[1] == "refusal" else TimeoutError()

assert recorder.transact(0, write) == (sys.argv[1] != "timeout")
recorder.transact(1, lambda reader: reader.read("x", versions[0]))
`;

Deno.test(
  "the Python recorder keeps a transaction's writes, however it ends",
  needs("python3", "slow"),
  async () => {
    for (const [ending, expected] of ENDINGS) {
      using folder = folderWith({});
      const path = `${folder.path}/history.jsonl`;
      const args = ["-B", "-c", PYTHON, ending, path];
      const { status, stderr } = spawnSync("python3", args, { cwd: EXAMPLES });
      assert.equal(status, 0, `${stderr}`);
      assert.equal(
        await verdictOn(Deno.readTextFileSync(path)),
        expected,
        ending,
      );
    }
  },
);

Deno.test("a transaction that may have committed must list its steps somewhere", async () => {
  const event = (type: string, process: number, value: unknown[] = []) => ({
    type,
    process,
    f: "txn",
    value,
  });
  const events = [
    event("invoke", 0),
    event("invoke", 1),
    event("ok", 1, [["r", "x", 1]]),
  ];
  await assert.rejects(
    verdictOn(jsonLines(events)),
    /line 1: .*lists its steps/,
  );
  const timedOut = [...events, event("info", 0, [["w", "x", 1]])];
  assert.equal(await verdictOn(jsonLines(timedOut)), true);
});
