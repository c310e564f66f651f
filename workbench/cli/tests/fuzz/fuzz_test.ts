/** Runs `fuzz` as a user would, in a temporary folder. */
import assert from "node:assert/strict";
import { gapOf } from "@glomers/search/random-search";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { command } from "../../commands/fuzz/fuzz.ts";
import { parseFuzzOptions } from "../../commands/fuzz/options.ts";
import {
  normalized,
  rejections,
  splitArguments,
  withStore,
} from "@glomers/test-support/system";
import { assertSnapshot, needs, sized } from "@glomers/test-support";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const root = fileURLToPath(new URL("../../../../", import.meta.url));

async function glomers(
  folder: string,
  line: string,
): Promise<{ code: number; text: string }> {
  const { code, stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      ...LOCK_FLAGS,
      "--quiet",
      "--allow-all",
      "--config",
      `${root}deno.json`,
      `${root}glomers.ts`,
      ...splitArguments(line),
    ],
    cwd: folder,
    stderr: "null",
  }).output();
  return { code, text: new TextDecoder().decode(stdout) };
}

/** Removes the times and the number of cores. */
const portable = (text: string): string =>
  normalized(text).replaceAll(/\d+ cores?/g, "N cores")
    .replaceAll(/(?<=after |\()[\d.]+ s(?=[:)])/g, "TIME");

/** Returns the arguments of a printed `simulate` command. */
const argumentsOf = (replay: string): string =>
  replay.slice(replay.indexOf("simulate "));

const tellAll =
  `-w broadcast --program ${root}lessons/broadcast/1_tell_all.ts --seed test`;

/** Limits a search of the quick tests to small runs in one worker. */
const SIZE = sized({
  quick: "--jobs 1 --node-count 2 --time-limit 3 --rate 5",
  full: "",
});

Deno.test(
  "fuzz: a failure is shrunk, stored with its script and report, and replayed by the printed command",
  needs("slow"),
  () =>
    withStore({}, async (folder) => {
      const { code, text } = await glomers(
        folder,
        `fuzz ${tellAll} --nemesis partition --runs 1000 ${SIZE} --json`,
      );
      const {
        valid,
        kinds,
        anomalyCounts,
        replay,
        report,
        before,
        after,
        faultScript,
        reproduced,
      } = JSON.parse(text);
      assert.deepEqual([code, valid, reproduced], [1, false, true]);
      assert.deepEqual(after, { operations: 1, steps: 1 });
      assert.deepEqual(anomalyCounts, { lost: 1 });
      assert.ok(before.operations > 1);
      assert.ok(
        existsSync(faultScript.file) && existsSync(`${folder}/${report}`),
      );
      const again = await glomers(
        folder,
        `${argumentsOf(replay)} --json --no-report`,
      );
      assert.deepEqual([again.code, JSON.parse(again.text).kinds], [1, kinds]);
    }),
);

Deno.test(
  "fuzz: the output of each kind of search",
  needs("slow"),
  () =>
    withStore({}, async (folder) => {
      const cases = [
        ["--runs 20", 0],
        ["--nemesis partition --runs 50", 1],
        ["--p-loss 0.1 --runs 50 --shrink-time 0", 1],
        ["--p-loss 0.1 --runs 50 --shrink-runs 5", 1],
        ["--exhaustive --runs 1000", 0],
        ["--exhaustive --runs 9", 0],
        ["--exhaustive --max-drops 1 --runs 1000", 1],
      ] as const;
      const outputs = [];
      for (const [flags, expected] of cases) {
        const { code, text } = await glomers(
          folder,
          `fuzz ${tellAll} --no-report ${flags}`,
        );
        assert.equal(code, expected, text);
        outputs.push(`$ fuzz ${flags}\n${portable(text)}`);
      }
      assert.ok(!existsSync(`${folder}/store/latest/report.html`));
      await assertSnapshot(
        import.meta.url,
        "cli_fuzz/output",
        outputs.join("\n"),
      );
    }),
);

Deno.test(
  "fuzz: shards try different runs",
  needs("slow"),
  () =>
    withStore({}, async (folder) => {
      const totals = [];
      for (const shard of ["1/2", "2/2"]) {
        const { text } = await glomers(
          folder,
          `fuzz ${tellAll} --runs 3 --shard ${shard} --json`,
        );
        totals.push(JSON.parse(text));
      }
      assert.deepEqual(totals.map(({ runs }) => runs), [3, 3]);
      assert.notDeepEqual(totals[0].ranges, totals[1].ranges);
    }),
);

Deno.test(
  "fuzz: a search in which no run is valid has an unknown verdict",
  needs("slow"),
  () =>
    withStore({}, async (folder) => {
      const { code, text } = await glomers(
        folder,
        `fuzz -w lin-kv --program ${root}echo.ts --runs 3 --json`,
      );
      const { valid, findings } = JSON.parse(text);
      assert.deepEqual([code, valid], [2, "unknown"]);
      assert.ok(findings.length > 0);
    }),
);

/** Has two assertions that fail, and rejects every request of one type. */
const picky = `export default function (node) {
  const values = new Map();
  const mode = node.choice("mode", ["assert", "reject"], "reject");
  let requests = 0;
  node.serve("lin-kv", {
    read({ key }) {
      if (!values.has(key)) return { type: "error", code: 20 };
      return { type: "read_ok", value: values.get(key) };
    },
    write({ key, value }) {
      if (mode === "assert") {
        node.assert(value !== 7001 || node.random() < 0.5, "first write");
        node.assert(++requests < 3, "third write");
      }
      values.set(key, value);
      return { type: "write_ok" };
    },
    cas: () => ({ type: "error", code: 11 }),
  });
}`;

Deno.test(
  "fuzz: a type of request must succeed somewhere in the search, and the summary has its share",
  needs("slow"),
  () =>
    withStore({ "node.ts": picky }, async (folder) => {
      const { code, text } = await glomers(
        folder,
        "fuzz -w lin-kv --program node.ts --node-count 1 --runs 8 --seed test",
      );
      assert.equal(code, 2);
      assert.match(text, /% succeeded \(cas 0%, read \d+%, write 100%\)/);
      assert.match(text, /Unknown: no cas request succeeded in any run/);
    }),
);

Deno.test(
  "fuzz: --shrink-runs 0 prints a replay command without analyzing the failure",
  needs("slow"),
  () =>
    withStore({}, async (folder) => {
      const { code, text } = await glomers(
        folder,
        `fuzz ${tellAll} --nemesis partition --runs 1000 --shrink-runs 0 --no-report --json`,
      );
      const { path, shrinking, replay } = JSON.parse(text);
      assert.deepEqual([code, path, shrinking], [1, undefined, undefined]);
      const again = await glomers(folder, `${argumentsOf(replay)} --no-report`);
      assert.equal(again.code, 1, again.text);
    }),
);

Deno.test(
  "fuzz: --keep-going groups the failures by kind",
  needs("slow"),
  () =>
    withStore({ "node.ts": picky }, async (folder) => {
      const { code, text } = await glomers(
        folder,
        "fuzz -w lin-kv --program node.ts --node-count 1 --runs 12 --seed test " +
          "--keep-going --shrink-runs 10 --no-report --json -- --mode assert",
      );
      const { runs, failureGroups } = JSON.parse(text);
      assert.deepEqual([code, runs, failureGroups.length], [1, 12, 2]);
      assert.ok(failureGroups[0].count + failureGroups[1].count > 2);
      for (const { kind, replay } of failureGroups) {
        const words = argumentsOf(replay).replace(
          " -- ",
          " --json --no-report -- ",
        );
        const again = await glomers(folder, words);
        assert.equal(JSON.parse(again.text).kinds[0], kind);
      }
    }),
);

const spinner = `export default function (node) {
  node.serve("echo", { echo() { for (;;); } });
}`;

Deno.test(
  "fuzz: a busy loop is a failure, even after the duration has passed",
  needs("slow"),
  () =>
    withStore({ "node.ts": spinner }, async (folder) => {
      const flags =
        "-w echo --program node.ts --duration 0.01 --seed-timeout 1 --json";
      const { code, text } = await glomers(folder, `fuzz ${flags}`);
      const { kinds, replay } = JSON.parse(text);
      assert.deepEqual([code, kinds], [1, ["timeout"]]);
      assert.match(text, /in the loop at node\.ts:\d+/);
      assert.match(replay, /fuzz .* --seed \w+$/);
    }),
);

Deno.test(
  "fuzz: an executable is fuzzed and replayed",
  needs("linux-x64", "python3", "slow"),
  () =>
    withStore({}, async (folder) => {
      const flags =
        `-w broadcast --bin ${root}examples/broadcast.py --nemesis partition --node-count 2 --time-limit 2 --runs 50 --shrink-runs 20`;
      const { code, text } = await glomers(
        folder,
        `fuzz ${flags} --seed test --no-report --json`,
      );
      const { kinds, replay } = JSON.parse(text);
      assert.equal(code, 1);
      assert.ok(kinds.includes("lost") || kinds.includes("missing"));
      assert.match(replay, / --bin /);
      assert.equal(
        (await glomers(folder, `${argumentsOf(replay)} --no-report`)).code,
        1,
      );
    }),
);

Deno.test("fuzz: invalid command lines are rejected", async () => {
  const lines = [
    "--seeds 5",
    "--nemesis-interval 1",
    "--shard 1/2",
    "--vary timeout=9..1",
    "--vary timeout=1..9 -- --timeout 5",
    "--availability 0.9",
    "--max-drops 1",
    "--exhaustive --latency 5",
    "--exhaustive --nemesis partition",
  ];
  const run = (args: string[]) =>
    command.run(
      ["-w", "echo", "--program", `${root}echo.ts`, ...args],
      new AbortController().signal,
    );
  assert.throws(
    () => parseFuzzOptions(["--program", "echo.ts"]),
    /name a stage, such as 3c, or pass -w/,
  );
  await assertSnapshot(
    import.meta.url,
    "cli_fuzz/errors",
    await rejections(lines, run),
  );
});

const NEEDS_PEERS = `export default function (node) {
  node.onInit(() => node.peers[0].length && undefined);
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
}`;

Deno.test(
  "fuzz: a size that does not start is named, and only a short search is called too short",
  needs("slow"),
  () =>
    withStore({ "node.ts": NEEDS_PEERS }, async (folder) => {
      const search = (flags: string) =>
        glomers(
          folder,
          `fuzz -w echo --program node.ts --seed a --no-report ${flags}`,
        );
      const { code, text } = await search("--runs 30 --node-count 1..3");
      assert.equal(code, 1, text);
      const [, advice] = /^Note: .*(--node-count [23,]+)/m.exec(text) ??
        assert.fail(text);
      for (const [runs, noteCount] of [[1, 1], [30, 0]]) {
        const { valid, notes } = JSON.parse(
          (await search(`${advice} --runs ${runs} --json`)).text,
        );
        assert.deepEqual([valid, notes.length], [true, noteCount]);
      }
    }),
);

/** Returns a broadcast node that gossips a value for a number of rounds. */
const gossiper = (
  tick: number,
  rounds: number,
  type: string = "gossip",
): string => `
import { array, json, message } from "glomers";
const gossip = message("${type}", { values: array(json) });
export default function (node) {
  const seen = new Set(), left = new Map();
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...seen] }),
    broadcast({ message }) {
      seen.add(message);
      left.set(message, ${rounds});
      return { type: "broadcast_ok" };
    },
  });
  node.on(gossip, ({ values }) => values.forEach((value) => seen.add(value)));
  node.every(${tick}, () => {
    const values = [...left.keys()].filter((value) => left.get(value) > 0);
    for (const value of values) left.set(value, left.get(value) - 1);
    if (values.length > 0) node.peers.forEach((peer) => node.send(peer, gossip({ values })));
  });
}`;

Deno.test(
  "fuzz: a saved failure fails again after a harmless edit, and says when its steps no longer apply",
  needs("slow"),
  () =>
    withStore({}, async (folder) => {
      const json = async (line: string) =>
        JSON.parse(
          (await glomers(folder, line.replace(" ", " --json --no-report ")))
            .text,
        );
      const search = (source: string, flags: string) => {
        Deno.writeTextFileSync(`${folder}/node.ts`, source);
        return json(
          `fuzz -w broadcast --program node.ts --seed test --node-count 2 ${flags}`,
        );
      };
      const { savedAs, replay, path } = await search(
        gossiper(300, 1),
        "--p-loss 0.1 --runs 200 --save-failure --shrink-runs 4000 --jobs 1",
      );
      assert.match(
        savedAs,
        /^testdata\/glomers\/broadcast\/missing-\w+\.json$/,
      );
      assert.doesNotMatch(
        Deno.readTextFileSync(`${folder}/${savedAs}`),
        /node\.ts|store/,
      );
      assert.deepEqual(
        (await json(argumentsOf(replay))).path.timeline,
        path.timeline,
      );

      const again = "--p-loss 0.1 --runs 1 --shrink-runs 0";
      const one = await search(gossiper(130, 1), `${again} --jobs 1`);
      const three = await search(gossiper(130, 1), `${again} --jobs 3`);
      assert.deepEqual([one.valid, one.savedAs, one.reproduced], [
        false,
        savedAs,
        true,
      ]);
      assert.deepEqual(one.savedFailures, three.savedFailures);

      const unclaimed = await search(gossiper(130, 1), "--runs 1");
      assert.match(
        unclaimed.notes[0],
        /not tried, because it needs --p-loss 0.1/,
      );
      const fixed = await search(gossiper(500, Infinity, "state"), again);
      assert.deepEqual([fixed.valid, fixed.savedFailures[0].status], [
        "unknown",
        "unknown",
      ]);
      assert.match(fixed.notes[0], /no longer apply/);
      const [outdated] = fixed.savedFailures;
      assert.equal(gapOf([outdated], outdated.runs), undefined);
      const hurried = await search(
        gossiper(500, Infinity, "state"),
        "--p-loss 0.1 --duration 0.01",
      );
      assert.equal(hurried.valid, "unknown");
      assert.match(hurried.reason, /1 saved failure/);
    }),
);
