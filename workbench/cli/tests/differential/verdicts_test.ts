/**
 * Checks that programs in the styles that people write get the same verdict
 * from `simulate` as from `test`, which runs real processes. Each bug shows in
 * every run, so the timing of the real processes does not matter.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../../../", import.meta.url));

const BROADCAST = "-w broadcast --rate 20 --time-limit 3";
const IDS = "-w unique-ids --rate 40 --time-limit 3";
const KILLS = "--nemesis kill --nemesis-interval 1 --time-limit 8";

const cases:
  readonly (readonly [file: string, flags: string, valid: boolean])[] = [
    ["top_level_set.ts", `${BROADCAST} --node-count 1`, true],
    ["top_level_set.ts", `${BROADCAST} --node-count 3`, false],
    [
      "interval_gossip.ts",
      `${BROADCAST} --node-count 3 --nemesis partition,pause --nemesis-interval 1`,
      true,
    ],
    ["imported_counter.ts", `${IDS} --node-count 2`, true],
    ["imported_counter.ts", `${IDS} --node-count 2 ${KILLS}`, false],
    ["random_uuid.ts", `${IDS} --node-count 2 ${KILLS}`, true],
    ["clock_ids.ts", `${IDS} --node-count 1`, false],
    ["threaded_ids.py", `${IDS} --node-count 1 --concurrency 4`, true],
    [
      "threaded_ids.py",
      `${IDS} --node-count 1 --concurrency 4 -- --racy`,
      false,
    ],
    ["polling_ids.py", `${IDS} --node-count 1`, true],
  ];

/** Runs a command in a temporary folder, and checks its verdict. */
async function assertVerdict(command: string, valid: boolean): Promise<void> {
  const cwd = await Deno.makeTempDir();
  try {
    const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        ...LOCK_FLAGS,
        "-A",
        `${root}glomers.ts`,
        ...command.split(" ").map(withPath),
      ],
      cwd,
    }).output();
    const text = [stdout, stderr].map((bytes) =>
      new TextDecoder().decode(bytes)
    );
    assert.equal(code, valid ? 0 : 1, text.join("\n"));
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}

const withPath = (word: string): string =>
  /\.(ts|py)$/.test(word)
    ? `${root}workbench/cli/tests/differential/programs/${word}`
    : word;

for (const [file, flags, valid] of cases) {
  const title = `${file} is ${valid ? "valid" : "invalid"} with ${flags}`;
  const isPython = file.endsWith(".py");
  const common = `--seed a --no-report ${flags}`;
  Deno.test(
    `differential, simulated: ${title}`,
    isPython
      ? needs("linux-x64", "python3", "slow")
      : needs((file !== "top_level_set.ts" || valid) && "slow"),
    () =>
      assertVerdict(
        `simulate ${isPython ? "--bin" : "--program"} ${file} ${common}`,
        valid,
      ),
  );
  // Real runs take up to 20 s each.
  Deno.test(
    `differential, real: ${title}`,
    isPython ? needs("python3", "slow") : needs("slow"),
    () => assertVerdict(`test --bin ${file} ${common}`, valid),
  );
}
