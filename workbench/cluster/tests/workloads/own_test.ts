/** Tests of custom workloads, using the example in docs/extending.md. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { fileURLToPath } from "node:url";
import {
  faultPeriods,
  type History,
  meanwhile,
  NEMESIS,
  type OpType,
  type Pair,
  pairs,
  type Random,
} from "../../workloads/own.ts";
import { UsageError } from "@glomers/flags";
import {
  loadCustomWorkload,
  parseTestOptions,
  simulateCommand,
} from "@glomers/cli/commands";
import { RunError } from "@glomers/common";
import { captured, codeOf } from "@glomers/test-support/system";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { assertMentions, loadWording, needs } from "@glomers/test-support";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

// cspell:ignore cuont

const wording = loadWording(import.meta.url);

const root = new URL("../../../../", import.meta.url);
const workload = codeOf("docs/extending.md", "max_register.ts");
const node = codeOf("docs/extending.md", "max_register_node.ts");

/** Creates a folder with the example's files and any additional files. */
async function folder(
  files: Readonly<Record<string, string>> = {},
): Promise<string> {
  const path = await Deno.makeTempDir();
  const allFiles = {
    "max_register.ts": workload,
    "max_register_node.ts": node,
    // A node that never gossips.
    "silent.ts": node.replace("200", "1e9"),
    // A node whose value decreases.
    "falling.ts": node.replace("value: highest }));", "value: highest-- }));"),
    ...files,
  };
  for (const [name, text] of Object.entries(allFiles)) {
    await Deno.writeTextFile(join(path, name), text);
  }
  return path;
}

/** Runs the workbench in a folder. */
async function workbench(cwd: string, args: string) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--allow-all",
      fileURLToPath(new URL("glomers.ts", root)),
      ...args.split(" "),
    ],
    cwd,
  }).output();
  const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  return { code, out: decode(stdout), err: decode(stderr) };
}

const simulated = "--time-limit 5 --rate 20 --node-count 3 --nemesis " +
  "partition --nemesis-interval 2 --max-value 500";

Deno.test(
  "custom workload: simulate accepts the example node and rejects its buggy variants",
  needs("slow"),
  async () => {
    const cwd = await folder();
    const simulate = (program: string, more: string) =>
      workbench(
        cwd,
        `simulate -w ./max_register.ts --program ${program} ${simulated} ${more}`,
      );
    const simulateHere = (program: string, seeds: number) =>
      captured(() =>
        simulateCommand(
          `-w ${cwd}/max_register.ts --program ${cwd}/${program} ${simulated} --seeds ${seeds}`
            .split(" "),
          new AbortController().signal,
          () => "",
          () => new InProcessSeeds(),
        )
      );
    const right = await simulateHere("max_register_node.ts", 10);
    assert.equal(right.code, 0, right.text);
    const silent = await simulate("silent.ts", "--seeds 5");
    assert.equal(silent.code, 1, silent.out + silent.err);
    assertMentions(silent.out, "forgotten");
    assert.match(silent.out, /-w \.\/max_register\.ts .*--max-value 500/);
    const falling = await simulateHere("falling.ts", 5);
    assert.equal(falling.code, 1, falling.text);
    assert.match(falling.text, /went-down/);

    const replayed = await simulate("silent.ts", "--seed s");
    assert.equal(replayed.code, 1, replayed.out + replayed.err);
    assertMentions(replayed.out, "forgotten");
    const results = join(cwd, "store/latest/results.json");
    assert.match(await Deno.realPath(results), /store\/max-register\//);
    const { workload } = JSON.parse(await Deno.readTextFile(results));
    assert.deepEqual(Object.keys(workload), [
      "valid",
      "least",
      "most",
      "explanation",
    ]);
    assert.ok(workload.least <= 500);
    const runFolder = await Deno.realPath(join(cwd, "store/latest"));
    await workbench(cwd, "clean --keep 0");
    await assert.rejects(Deno.stat(runFolder), Deno.errors.NotFound);
    await Deno.remove(cwd, { recursive: true });
  },
);

Deno.test(
  "custom workload: test runs it against real processes",
  needs("slow"),
  async () => {
    const cwd = await folder({
      "node.sh": `#!/bin/sh\nexec ${Deno.execPath()} run ` +
        `--config "${INSTALLATION}deno.json" ` +
        `"$(dirname "$0")/max_register_node.ts"\n`,
    });
    await Deno.chmod(join(cwd, "node.sh"), 0o755);
    const { code, out, err } = await workbench(
      cwd,
      `test -w ./max_register.ts --bin ${cwd}/node.sh --node-count 2 ` +
        "--time-limit 2 --rate 20",
    );
    assert.equal(code, 0, out + err);
    await Deno.remove(cwd, { recursive: true });
  },
);

Deno.test(
  "custom workload: each invalid file gives a clear error",
  needs("slow"),
  async (t) => {
    const cwd = await folder({
      "empty.ts": "",
      "broken.ts": "export default missing;",
      "named.ts": workload.replace('"max-register"', '"Max Register"'),
      "kind.ts": workload.replace('number("count"', 'number("cuont"'),
      "default.ts": workload.replace("default: 1_000_000", "default: 0"),
      "twice.ts": workload.replace('"max-value"', '"rate"'),
    });
    for (
      const file of [
        "none.ts",
        "empty.ts",
        "broken.ts",
        "named.ts",
        "kind.ts",
        "default.ts",
        "twice.ts",
      ] as const
    ) {
      const args = ["-w", `${cwd}/${file}`, "--bin", "./node.sh"];
      const message = await wording.rejects(
        t,
        loadCustomWorkload(args).then(() => parseTestOptions(args)),
        (error: unknown) =>
          error instanceof UsageError || error instanceof RunError,
      );
      if (file === "broken.ts") {
        assertMentions(message, "missing is not defined");
      } else assert.doesNotMatch(message, /^ +at /m);
    }
    await Deno.remove(cwd, { recursive: true });
  },
);

Deno.test("custom workload: a checker can describe the faults during an operation", () => {
  const op = (
    index: number,
    type: OpType,
    process: number | typeof NEMESIS,
  ) => ({
    index,
    type,
    process,
    time: index * 1e9,
    node: "n0",
    f: "read",
  });
  const history: History = [
    op(0, "invoke", 0),
    { ...op(1, "info", NEMESIS), node: undefined, f: "kill", value: ["n0"] },
    op(2, "ok", 0),
  ];
  const random: Pick<Random, "pick"> = { pick: (items) => items[0] };
  const { invoke, complete = invoke }: Pair = random.pick(pairs(history));
  assertMentions(
    meanwhile(faultPeriods(history), [invoke, complete]),
    "n0",
    "1.000",
  );
});

Deno.test(
  "doc: a custom workload is described from its file",
  needs("slow"),
  async () => {
    const cwd = await folder();
    const { out } = await workbench(cwd, "doc ./max_register.ts");
    assert.match(out, /^### max-register\n\n.*\braise a register/);
    assert.match(out, /^- `raise {value: integer}` → `{}`\. Raises the/m);
    assert.match(
      out,
      /^- `--max-value N`: the highest value.*\b1000000\b/m,
    );
    const { code, err } = await workbench(cwd, "doc max-register");
    assert.equal(code, 2);
    assertMentions(err, "max-register", "broadcast");
    await Deno.remove(cwd, { recursive: true });
  },
);

Deno.test(
  "help: the flags of built-in and custom workloads are listed",
  needs("slow"),
  async () => {
    const cwd = await folder();
    const help = async (args: string) => (await workbench(cwd, args)).out;
    const customHelp = await help("test -w ./max_register.ts --help");
    assert.match(customHelp, /max-register.*\n\n +--max-value N +the highest/);
    assert.doesNotMatch(customHelp, /--topology/);
    assert.match(
      await help("simulate -w broadcast --help"),
      /broadcast.*\n\n +--topology NAME +\S/,
    );
    const generalHelp = await help("test --help");
    assert.match(generalHelp, /--topology NAME +broadcast\b/);
    await Deno.remove(cwd, { recursive: true });
  },
);
