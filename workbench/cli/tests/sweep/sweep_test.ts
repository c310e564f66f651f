/** Tests the results and the output of `sweep` on real programs. */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { linesOf } from "@glomers/common";
import { conclusionsOf, type Sweep } from "@glomers/search/sweep";
import { assertSnapshot, needs } from "@glomers/test-support";
import { InProcessSeeds } from "@glomers/test-support/runs";
import {
  captured,
  folderWith,
  Learner,
  normalized,
  RUN_SH,
  shell,
  splitArguments,
} from "@glomers/test-support/system";
import { simulateCommand } from "../../commands/simulate/simulate.ts";
import { formatCsv } from "../../commands/sweep/csv.ts";
import { measure } from "../../commands/sweep/measure.ts";
import { parseSweepOptions } from "../../commands/sweep/options.ts";
import { formatSweep } from "../../terminal/sweep_text.ts";

const { signal } = new AbortController();
const openPool = () => new InProcessSeeds();
const SMALL = "--node-count 3 --rate 50 --time-limit 2";

async function sweep(line: string): Promise<Sweep> {
  const options = parseSweepOptions(
    splitArguments(`--jobs 1 ${SMALL} ${line}`),
  );
  let result: Sweep | undefined;
  await captured(async () => {
    result = await measure(options, signal, openPool);
    return 0;
  });
  return result!;
}

Deno.test("sweep: the table has verdicts, limits, spreads and ratios", async () => {
  const result = await sweep(
    `3d --program ${INSTALLATION}lessons/broadcast/1_tell_all.ts --program ${INSTALLATION}broadcast.ts ` +
      "--seeds 3 --vary p-loss=0,0.4",
  );
  assertSnapshot(
    import.meta.url,
    "table",
    normalized(formatSweep(result, false)),
  );
});

Deno.test("sweep: simulate --seeds has the figures of a row", async () => {
  const { rows: [row] } = await sweep(
    "3e --seeds 2 --vary wait=400 -- --max-wait {wait}",
  );
  const args = splitArguments(row.replay.replace(/^.*? simulate /, ""));
  const simulate = (...flags: string[]) =>
    captured(() =>
      simulateCommand([...flags, ...args], signal, () => {}, openPool)
    );
  assert.deepEqual(
    JSON.parse((await simulate("--json")).text).figures,
    row.figures,
  );
  assert.match((await simulate()).text, /^stable p50 +\d/m);
});

Deno.test("sweep: only an axis without any effect is pointed out", async () => {
  const result = await sweep(
    "1 --seeds 1 --vary latency=1,2 --vary nemesis=none,kill",
  );
  assert.deepEqual(conclusionsOf(result), [
    "Varying latency changed no verdict and no figure.",
  ]);
});

Deno.test("sweep: long and hostile names stay text, and fit the terminal", async () => {
  const result = await sweep("3e --seeds 1 --vary latency=1");
  const named = (name: string): Sweep => ({
    ...result,
    programs: [name, "other"],
    rows: [{ ...result.rows[0], program: name, setting: { latency: "-5" } }],
  });
  for (const length of [1, 40, 47, 90]) {
    const lines = formatSweep(named("x".repeat(length)), false).split("\n");
    assert.deepEqual(lines.filter((line) => line.length > 100), []);
  }
  const [head, line] = formatCsv(named('=A("b",1)')).split("\n");
  assert.match(
    head,
    /^program,latency,seeds,valid,invalid,unknown,meets_limits,msgs_per_op,/,
  );
  const messages = result.rows[0].figures.msgs_per_op?.median;
  assert.ok(
    line.startsWith(`"'=A(""b"",1)",-5,1,1,0,0,true,${messages},`),
    line,
  );
});

Deno.test(
  "sweep: on every host, a run has the figures of its replay",
  needs("slow", "python3", "go", "linux-x64"),
  async () => {
    using folder = folderWith({});
    const programs = [
      "--bin=examples/broadcast.py",
      "--program=examples/broadcast.go",
      "--program=broadcast.ts",
    ]
      .map((flag) => `"${flag.replace("=", `=${INSTALLATION}`)}"`).join(" ");
    const json = async (command: string) => {
      const { code, text } = await shell(
        `${command} --json --no-report 2>log`,
        folder.path,
      );
      assert.equal(code, 0, Deno.readTextFileSync(`${folder.path}/log`));
      return JSON.parse(text);
    };
    await shell(
      `go build -o native "${INSTALLATION}examples/broadcast.go"`,
      folder.path,
    );
    const { rows }: Sweep = await json(
      `"$GLOMERS" sweep 3e ${programs} --bin native --program "${INSTALLATION}lessons/broadcast/1_tell_all.ts" ${SMALL} --seeds 2 --jobs 1 --vary x=1 --env X={x}`,
    );
    assert.equal(rows.length, 5);
    for (const { runs: [, run] } of rows) {
      assert.deepEqual(
        (await json(run.replay)).figures,
        run.figures,
        run.replay,
      );
    }
  },
);

Deno.test(
  "sweep: in a project, failed runs exit with 0, and a broken program with 2",
  needs("slow"),
  async () => {
    using learner = new Learner("typescript");
    const unsolved = await learner.glomers("sweep 1 --seeds 1 --no-report");
    assert.equal(unsolved.code, 0, unsolved.text);
    assert.match(unsolved.text, /^echo\.ts +0\/1/m);
    learner.write("echo.ts", "export default (");
    assert.equal((await learner.glomers("sweep 1 --no-report")).code, 2);
  },
);

Deno.test(
  "sweep: Ctrl-C keeps the finished rows in every output",
  needs("slow"),
  async () => {
    using folder = folderWith({
      "node.ts": `export default function (node) {
      const hangs = node.args[0] === "yes";
      node.serve("echo", { echo({ echo }) {
        if (hangs) console.error("hanging");
        while (hangs);
        return { type: "echo_ok", echo };
      } });
    }`,
    });
    const child = new Deno.Command(RUN_SH, {
      args: splitArguments(
        "sweep 1 --program node.ts --jobs 1 --json --csv out.csv --log-stderr --vary hangs=no,yes -- {hangs}",
      ),
      cwd: folder.path,
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const output = new Response(child.stdout).json();
    for await (const line of linesOf(child.stderr)) {
      if (line.includes("hanging")) child.kill("SIGINT");
    }
    const { rows, interrupted, report } = await output;
    assert.deepEqual([(await child.status).code, interrupted, rows.length], [
      130,
      true,
      1,
    ]);
    const read = (name: string) =>
      Deno.readTextFileSync(`${folder.path}/${name}`);
    assert.match(read("out.csv"), /\nnode\.ts,no,5,5,.*\n$/);
    assert.match(read(report), /"hangs":"no"/);
  },
);

Deno.test(
  "sweep: on no host does a stall count as a node's latency",
  needs("slow", "python3", "go", "linux-x64"),
  async () => {
    using folder = folderWith({});
    const source = `"${INSTALLATION}examples/broadcast.go"`;
    const threaded = `"${INSTALLATION}dev/tools/reference/nodes/gives_up.py"`;
    const { text } = await shell(
      `go build -o native ${source}
    "$GLOMERS" sweep -w broadcast --bin native --program ${source} --bin ${threaded} \\
      --node-count 2 --rate 100 --time-limit 3 --seeds 1 --json --no-report 2>log`,
      folder.path,
    );
    const { rows }: Sweep = JSON.parse(text);
    assert.deepEqual(
      rows.map(({ figures }) => figures.latency_p99_ms!.max < 1),
      [true, true, true],
      text,
    );
  },
);
