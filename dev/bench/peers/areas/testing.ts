/**
 * Compares the function `fuzz` in `deno test` with the command on one worker.
 *
 * @module
 */
import { INSTALLATION } from "@glomers/bundles/installation";
import { folderWith } from "@glomers/test-support/system";
import { type Row } from "../../row.ts";
import { type Invocation, measure, measureInTurns } from "../measure.ts";
import { ratio } from "../ratios.ts";

const ROUNDS = 3;

const CASES = [
  ["100 valid runs", "broadcast.ts", 0],
  ["a failure", "lessons/broadcast/1_tell_all.ts", 1],
] as const;

export function* rows(): Generator<Row> {
  for (const [work, script, code] of CASES) {
    const program = INSTALLATION + script;
    using folder = folderWith({
      "fuzz_test.ts": `import { fuzz } from "glomers/testing";
const program = new URL(${JSON.stringify(program)}, import.meta.url);
Deno.test("fuzz", () => fuzz(program, { workload: "broadcast", nemesis: ["partition"] }));`,
    });
    const flags =
      "fuzz -w broadcast --nemesis partition --seed test --runs 100 --jobs 1";
    const commands = [
      [
        Deno.execPath(),
        "test",
        "--allow-read",
        "--no-check",
        `--config=${INSTALLATION}deno.json`,
        `${folder.path}/fuzz_test.ts`,
      ],
      [`${INSTALLATION}run.sh`, ...flags.split(" "), `--program=${program}`],
    ].map((argv): Invocation => ({ argv, codes: [code] }));
    for (const command of commands) measure(command); // Fill the caches.
    const [ours, theirs] = measureInTurns(ROUNDS, commands);
    yield ratio("seconds", {
      area: "testing",
      work,
      ours,
      other: "the command",
      theirs,
    }, 1);
  }
}
