/** Tests of the recording of a TypeScript program's variables. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { parseTestOptions } from "@glomers/cli/commands";
import {
  formatChanges,
  journalLine,
  stateAt,
  type StateStep,
} from "@glomers/cluster";
import { simulate } from "@glomers/cluster/run";
import { loadProgramFile } from "@glomers/search/worker";
import fc from "@glomers/test-support/fast-check";
import { NodeScope } from "../../../../hosts/typescript/globals/node_scope.ts";
import {
  type SnapshotFields,
  Snapshots,
} from "../../../../hosts/typescript/variables/snapshots.ts";
import { changesBetween } from "../../../../hosts/typescript/variables/state_changes.ts";
import { needs } from "@glomers/test-support";

const ECHO = "-w echo --node-count 1 --time-limit 1 --rate 5";
const SERVE = `node.serve("echo", {
  echo: ({ echo }) => (count++, { type: "echo_ok", echo }),
});`;

/** Records a run, and checks that the recording does not change its journal. */
async function record(path: string, flags: string) {
  const options = parseTestOptions(`--bin - --seed s ${flags}`.split(" "));
  const program = await loadProgramFile(path);
  const steps: StateStep[] = [];
  const journals: string[][] = [];
  const types = new Map<number | undefined, string>();
  try {
    for (const onStateStep of [undefined, steps.push.bind(steps)]) {
      const lines: string[] = [];
      journals.push(lines);
      await simulate(options, program, {
        onStateStep,
        onMessage(event) {
          const line = journalLine(event);
          lines.push(line);
          const { id, body } = JSON.parse(line).message;
          types.set(id, body.type);
        },
      });
    }
  } finally {
    NodeScope.leave();
  }
  assert.deepEqual(journals[1], journals[0]);
  return { steps, types, state: stateAt(steps, "n0", steps.length) };
}

async function recordText(main: string, other = "", flags = ECHO) {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${folder}/main.ts`, main);
    await Deno.writeTextFile(`${folder}/other.ts`, other);
    return await record(`${folder}/main.ts`, flags);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const BODY = `{ let count = 0; ${SERVE} }`;
const forms: Readonly<Record<string, readonly [string, string?]>> = {
  "a declaration": [`export default function main(node) ${BODY}`],
  "an arrow function": [`export default (node) => ${BODY}`],
  "a variable": [`const main = (node) => ${BODY}; export default main;`],
  "a factory's result": [
    `import { make } from "./other.ts"; export default make();`,
    `export function make() { let count = 0; return (node) => ${SERVE} }`,
  ],
  "a call of another function": [
    `function setUp(node) ${BODY} export default (node) => setUp(node);`,
  ],
  "a module that waits": [
    `let count = await 0; export default (node) => { ${SERVE} }`,
  ],
};
for (const [form, [main, other]] of Object.entries(forms)) {
  Deno.test(`variables are recorded if the program is ${form}`, async () => {
    const { steps, types, state } = await recordText(main, other);
    const echoes = [...types.values()].filter((type) => type === "echo");
    assert.ok(echoes.length > 0);
    assert.deepEqual(state, { count: echoes.length });
    assert.equal(steps[0].event, "start");
    assert.equal(types.get(steps.at(-1)?.message), "echo");
    assert.equal(steps.at(-1)?.location?.line, 2);
  });
}

Deno.test("values become JSON without running the program's code", async () => {
  const { steps } = await recordText(
    `import { message, object, RoundTrip } from "glomers";
    import "./other.ts";
    const ping = message("ping", {}), shapes = { a: object({}) };
    class Base { #hidden = 1 }
    class Store extends Base { open = new Set([2]); #own = 3n; run = () => {} }
    class Server { seen = []; constructor(node) {} }
    export default function (node) {
      let count = 0, nothing;
      const trap = () => { count += 1000; node.random(); return []; };
      const store = new Store(), map = new Map([[1, NaN], ["1", trap]]);
      const lazy = { a: 1, get b() { return trap(); } };
      const proxy = new Proxy({ a: 1 }, { ownKeys: trap });
      const cycle = { date: new Date(0), bytes: Uint8Array.of(7) };
      cycle.self = cycle;
      const plumbing = { node, timer: node.after(9, () => {}), kv: node.linKv };
      const promise = Promise.resolve(), huge = new Array(1e9);
      new Server(node);
      ${SERVE}
      return;
      let unreached = 1;
    }`,
    "const count = 5;",
  );
  const { huge, ...state } = stateAt(steps, "n0", 1);
  assert.ok(Array.isArray(huge) && huge.at(-1) === "<more>");
  assert.deepEqual(state, {
    "count": 5,
    "count (main.ts:8)": 0,
    "store": { "open": [2], "#own": "<3n>", "#hidden": 1 },
    "map": { "1": "<NaN>", "1 (2)": "<function>" },
    "lazy": { a: 1 },
    "proxy": { a: 1 },
    "cycle": {
      date: "<1970-01-01T00:00:00.000Z>",
      bytes: [7],
      self: "<cycle>",
    },
    "this": { seen: [] },
  });
});

Deno.test("a step has the line of its timer or its request", async () => {
  const { steps } = await recordText(
    `export default function (node) {
      let count = 0, ticks = 0, late = false, stamp = 0;
      node.every(100, () => void ticks++);
      node.after(50, () => void (late = true));
      node.onInit(async () => {
        stamp = 1 + await node.timestamp();
      });
      ${SERVE}
    }`,
  );
  const causes = steps.slice(1).map(({ event, location, changes }) =>
    `${changes[0].path} ${event} ${location?.line}`
  );
  assert.deepEqual(
    new Set(causes),
    new Set(
      ["ticks timer 3", "late timer 4", "stamp message 6", "count message 9"],
    ),
  );
});

Deno.test(
  "a late append removes entries from a faulty Raft's log",
  needs("slow"),
  async () => {
    const path = fileURLToPath(
      new URL(
        "../../../../../../dev/bench/nodes/small_raft.ts",
        import.meta.url,
      ),
    );
    const { steps, types } = await record(
      path,
      "-w lin-kv --node-count 3 --concurrency 2n --time-limit 6 --rate 50 " +
        "--latency 30 --latency-dist exponential --delivery independent --disk " +
        "--p-duplicate 0.3 -- --bug truncate",
    );
    const removal = steps.find(({ changes }) =>
      changes.some(({ path, after }) =>
        path[0] === "log" && path.length === 2 && after === undefined
      )
    );
    assert.equal(types.get(removal?.message), "append");
    const lines = (await Deno.readTextFile(path)).split("\n");
    const line = lines.findIndex((text) => text.includes('on("append",')) + 1;
    assert.deepEqual(removal?.location, { file: path, line });
  },
);

Deno.test(
  "applying the changes reproduces every snapshot",
  needs("slow"),
  async () => {
    const small = fc.array(fc.oneof(fc.nat(4), fc.array(fc.nat(1))));
    const value = fc.oneof(
      small,
      small.map((list) => new Set(list)),
      fc.dictionary(fc.constantFrom("a", "__proto__", "constructor"), small),
      fc.anything({ withMap: true, withSet: true, withBigInt: true }),
    );
    await fc.assert(fc.property(fc.array(value), (values) => {
      const snapshots = new Snapshots();
      const steps: StateStep[] = [];
      let state: SnapshotFields = {};
      for (const value of values) {
        const next = snapshots.ofVariables(new Map([["x", value]]), state);
        const changes = JSON.parse(JSON.stringify(changesBetween(state, next)));
        steps.push({ time: 0, node: "n0", event: "timer", changes });
        assert.deepEqual(stateAt(steps, "n0", steps.length), state = next);
        assert.ok(formatChanges(changes, 30).length <= 30);
      }
    }));
  },
);

Deno.test("a set's changes are its added and removed elements", () => {
  const [before, after] = [[1, 2, 3], [1, 3, 4]].map((list) =>
    new Snapshots().ofVariables(new Map([["seen", new Set(list)]]), {})
  );
  assert.deepEqual(changesBetween(before, after), [
    { path: ["seen", 1], before: 2, sets: [["seen"]] },
    { path: ["seen", 2], after: 4, sets: [["seen"]] },
  ]);
});

Deno.test("changes are formatted as one line without control characters", () => {
  const changes = [
    { path: ["commit"], before: 2, after: 3 },
    { path: ["log", 3], before: { term: 1, op: { f: "write", key: 12345 } } },
    { path: ["names", "a\nb"], after: "\x9b" },
  ];
  assert.equal(
    formatChanges(changes, 90),
    'commit 2 → 3; log[3] removed (was {term: 1, op: …}); names["a\\nb"] added: "\\u009b"',
  );
  assert.equal(formatChanges(changes, 30), "commit 2 → 3; and 2 more");
});

Deno.test("a change at the end of a long string stays visible", () => {
  const [before, after] = ["a", "b"].map((end) => "-".repeat(300) + end);
  assert.equal(
    formatChanges([{ path: ["id"], before, after }], 80),
    'id "…----a" → "…----b"',
  );
});
