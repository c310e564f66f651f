/**
 * Tests of errors in writing reports, and of keeping report code out of
 * startup.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { echo } from "@glomers/solutions";
import { ARRIVED } from "@glomers/analysis";
import { bundle } from "@glomers/bundles";
import { RunError } from "@glomers/common";
import { readStoredRun } from "@glomers/store/stored-run";
import { writeReport } from "../write_report.ts";
import { forgetful } from "@glomers/test-support/nodes";
import { simulateAndStore } from "@glomers/test-support/browser";
import { folderWith } from "@glomers/test-support/system";
import { assertMentions, loadWording, needs } from "@glomers/test-support";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const wording = loadWording(import.meta.url);

const ROOT = new URL("../../../", import.meta.url);
const FLAGS = "-w broadcast --node-count 2 --time-limit 2";

for (
  const [description, change] of [
    [
      "without results",
      (folder: string) => Deno.removeSync(join(folder, "results.json")),
    ],
    [
      "that does not exist",
      (folder: string) => Deno.renameSync(folder, `${folder}-moved`),
    ],
    [
      "with truncated settings",
      (folder: string) => Deno.writeTextFileSync(`${folder}/test.json`, '{"a'),
    ],
    [
      "with another program's results",
      (folder: string) =>
        Deno.writeTextFileSync(`${folder}/results.json`, "[]"),
    ],
    [
      "where report.html is not writable",
      (folder: string) => Deno.mkdirSync(`${folder}/report.html`),
    ],
  ] as const
) {
  Deno.test(
    `report: a folder ${description} gives a clear error and leaves no partial file`,
    // The snapshot quotes the system's error.
    needs(description.endsWith("not writable") && "unix"),
    async (t) => {
      using run = await simulateAndStore(forgetful, FLAGS);
      change(run.folder);
      await wording.rejects(t, run.report(), RunError, [`.${Deno.pid}`]);
      const moved = `${run.folder}-moved`;
      if (description === "that does not exist") {
        Deno.renameSync(moved, run.folder);
      }
      const left = [...Deno.readDirSync(run.folder)]
        .filter(({ name, isFile }) => isFile && name.startsWith("report"));
      assert.deepEqual(left, []);
    },
  );
}

Deno.test("report: a run with a truncated history still gets a report", async () => {
  using run = await simulateAndStore(forgetful, FLAGS);
  const path = join(run.folder, "history.jsonl");
  const text = Deno.readTextFileSync(path);
  Deno.writeTextFileSync(path, text.slice(0, text.length / 2));
  assert.ok(Deno.statSync(await writeReport(run.folder)).isFile);
});

Deno.test("report: messages and values with U+2028 and U+2029 are counted like all others", async () => {
  using run = await simulateAndStore(
    echo,
    "-w echo --node-count 1 --time-limit 2",
  );
  for (const name of ["history.jsonl", "journal.jsonl"]) {
    const path = join(run.folder, name);
    const text = Deno.readTextFileSync(path);
    Deno.writeTextFileSync(path, text.replaceAll("echo ", "echo\u2028\u2029"));
  }
  const { notes, operations, messages } = await readStoredRun(run.folder);
  assert.deepEqual(notes, []);
  assert.equal(operations.length, run.result.operations);
  assert.ok(operations.every(({ type }) => type === "ok"));
  assert.ok(operations.every(({ value }) => `${value}`.includes("\u2028")));
  assert.equal(messages?.count, run.result.net.all.msgCount);
  assert.ok(messages?.fate.every((fate) => fate === ARRIVED));
});

/**
 * Bundles the report's code in another process, and returns its length or the
 * error.
 */
async function bundleIn(
  folder: string,
  env: Readonly<Record<string, string>>,
): Promise<string> {
  const code = `import { bundle } from "${new URL(
    "workbench/bundles/bundle.ts",
    ROOT,
  )}";
    try {
      console.log(bundle("report", Deno.args).length);
    } catch (error) {
      console.log(String(error));
    }`;
  Deno.writeTextFileSync(join(folder, "make.ts"), code);
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--allow-all",
      `--config=${fileURLToPath(ROOT)}deno.json`,
      "make.ts",
      join(folder, "viewer"),
    ],
    cwd: folder,
    env,
    stderr: "null",
  }).output();
  return new TextDecoder().decode(stdout).trim();
}

async function inFolder(
  test: (folder: string) => Promise<void>,
): Promise<void> {
  const folder = Deno.makeTempDirSync();
  try {
    await test(folder);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

Deno.test(
  "report: the page's code can be bundled from any working directory",
  needs("slow"),
  async () => {
    using folder = folderWith({});
    assert.match(await bundleIn(folder.path, {}), /^\d{5,}$/);
  },
);

Deno.test(
  "report: bundling without a registry or cache gives a clear error",
  needs("slow"),
  async () => {
    using folder = folderWith({});
    await using registry = Deno.serve({
      hostname: "127.0.0.1",
      port: 0,
      onListen() {},
    }, () => new Response(null, { status: 404 }));
    const output = await bundleIn(folder.path, {
      DENO_DIR: join(folder.path, "cache"),
      NPM_CONFIG_REGISTRY: `http://127.0.0.1:${registry.addr.port}/`,
    });
    assertMentions(output, "RunError", "`glomers report`");
    assert.doesNotMatch(output, /Stack backtrace|\n/);
  },
);

Deno.test(
  "report: the page's code is the same without a writable cache",
  needs("slow"),
  () => {
    assert.equal(bundle("report", ["/dev/null/viewer"]), bundle("report"));
  },
);

/** Runs `simulate` in a folder, and returns its exit code and stdout. */
function simulate(cwd: string, ...flags: string[]) {
  const { code, stdout } = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--quiet",
      "--allow-all",
      "--config",
      fileURLToPath(new URL("deno.json", ROOT)),
      fileURLToPath(new URL("glomers.ts", ROOT)),
      "simulate",
      "--program",
      fileURLToPath(new URL("dev/test_support/nodes/forgetful.ts", ROOT)),
      "-w",
      "broadcast",
      "--node-count",
      "3",
      "--time-limit",
      "4",
      "--p-loss",
      "0.3",
      "--seed",
      "1",
      ...flags,
    ],
    cwd,
    stderr: "null",
  }).outputSync();
  return { code, text: new TextDecoder().decode(stdout) };
}

Deno.test(
  "report: the verdict and exit code are the same with and without a report",
  needs("slow"),
  (t) =>
    inFolder(async (folder) => {
      const shown = simulate(folder);
      assert.equal(shown.code, 1);
      const [path] = /\S+\/report\.html/.exec(shown.text) ??
        assert.fail(shown.text);
      assert.ok(Deno.statSync(join(folder, path)).isFile);
      const skipped = simulate(folder, "--no-report");
      assert.equal(skipped.code, 1);
      assert.doesNotMatch(skipped.text, /report\.html/);
      const plain = (text: string) => text.replace(/^.*\bstore\/.*\n/gm, "");
      assert.equal(plain(skipped.text), plain(shown.text));
      // A file named store prevents the folder from being created.
      Deno.removeSync(`${folder}/store`, { recursive: true });
      Deno.writeTextFileSync(`${folder}/store`, "");
      const unwritable = simulate(folder);
      assert.equal(unwritable.code, 1);
      const shownLines = new Set(shown.text.split("\n"));
      const [notStored, ...others] = unwritable.text.split("\n").filter((
        line,
      ) => !shownLines.has(line));
      assert.deepEqual(others, []);
      await wording.assert(t, notStored);
      assert.equal(
        unwritable.text.replace(`${notStored}\n`, ""),
        plain(shown.text),
      );
    }),
);

interface Graph {
  readonly modules: readonly {
    readonly specifier: string;
    readonly dependencies?: readonly {
      readonly isDynamic?: boolean;
      readonly code?: { readonly specifier?: string };
    }[];
  }[];
}

/** Lists the modules that a program loads at startup. */
function startupModules(program: string): string[] {
  const url = new URL(program, ROOT);
  const { stdout } = new Deno.Command(Deno.execPath(), {
    args: ["info", "--json", fileURLToPath(url)],
    stderr: "null",
  }).outputSync();
  const graph: Graph = JSON.parse(new TextDecoder().decode(stdout));
  const modules = new Map(
    graph.modules.map((module) => [module.specifier, module]),
  );
  const loaded = new Set<string>();
  const load = (specifier: string) => {
    if (loaded.has(specifier)) return;
    loaded.add(specifier);
    for (const dependency of modules.get(specifier)?.dependencies ?? []) {
      if (!dependency.isDynamic && dependency.code?.specifier) {
        load(dependency.code.specifier);
      }
    }
  };
  load(url.href);
  return [...loaded];
}

for (
  const program of [
    "broadcast.ts",
    "workbench/cli/commands/challenges/challenges.ts",
    "workbench/cli/main.ts",
    "workbench/cli/commands/test.ts",
  ]
) {
  Deno.test(
    `report: ${program} starts without the report's modules or a parser`,
    needs("slow"),
    () => {
      const loaded = startupModules(program);
      assert.ok(
        loaded.some((url) => url.endsWith("lib/protocol/errors.ts")),
        program,
      );
      assert.deepEqual(
        loaded.filter((url) =>
          /\/workbench\/(viewer|analysis)\/|^npm:(acorn|sucrase|papaparse)/
            .test(
              url,
            )
        ),
        [],
      );
    },
  );
}
