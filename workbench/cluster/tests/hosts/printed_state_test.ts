/** Tests the lines with which any node reveals its state. */
import assert from "node:assert/strict";
import { canonicalJson } from "@glomers/common";
import { type Node } from "@glomers/maelstrom";
import { assertMentions, needs } from "@glomers/test-support";
import fc from "@glomers/test-support/fast-check";
import { folderWith, shell } from "@glomers/test-support/system";
import { pythonNode } from "@glomers/test-support/nodes";
import { parseRun } from "../../api/options.ts";
import { UnusableError } from "../../base/errors.ts";
import {
  MalformedState,
  parseStateLine,
  PRINTED_KINDS,
} from "../../hosts/output/state_lines.ts";
import { simulate } from "../../run/run.ts";
import { type Simulation } from "../../run/simulation.ts";

/** Simulates nodes that call a function when they start. */
function runWith(
  onInit: (node: Node) => void,
  flags = "--node-count 2",
): Promise<Simulation> {
  const line = `-w unique-ids --program x --time-limit 10 --seed a ${flags}`;
  return simulate(parseRun(line.split(" ")), (node) => {
    node.onInit(() => onInit(node));
    node.serve("unique-ids", {
      generate: () => ({ type: "generate_ok", id: node.random() }),
    });
  });
}

const printing = (...states: string[]) => (node: Node): void => {
  for (const state of states) {
    node.log(`reveal state: ${state.replace("WHO", node.incarnation)}`);
  }
};

const typesOf = ({ findings }: Simulation): string[] =>
  findings.map(({ type }) => type);

const KILLS = "--node-count 1 --nemesis kill --nemesis-interval 1";

Deno.test("printed state: equal decisions pass, in any spelling and across restarts", async () => {
  const print = printing(
    'decided {"1": {"a": 1, "b": 2}}',
    'decided {"1":{"b":2,"a":1},"2":null}\r',
    'variables {"name": "WHO"}',
  );
  for (const run of [await runWith(print), await runWith(print, KILLS)]) {
    assert.deepEqual([run.valid, run.stateNotes], [true, undefined]);
  }
});

Deno.test("printed state: a decision may differ neither between nodes nor between incarnations", async () => {
  const print = printing('decided {"1": "WHO"}');
  assert.deepEqual(typesOf(await runWith(print)), ["invariant-decided"]);
  assert.deepEqual(typesOf(await runWith(print, KILLS)), ["invariant-decided"]);
});

Deno.test("printed state: node.reveal has the same kind", async () => {
  const run = await runWith((node) => {
    node.reveal("decided", new Map([[1, node.id]]));
  });
  assert.deepEqual(typesOf(run), ["invariant-decided"]);
});

for (
  const [kind, before, after, cause] of [
    ["decided", '{"1":9007199254740992}', '{"1":9007199254740993}', "993"],
    ["sums", '{"n0": [2, 5]}', '{"n0": [1, 3]}', "version 1"],
    ["sets", '{"add": [1, 2]}', '{"remove": [1]}', "2 to 1"],
  ]
) {
  Deno.test(`printed state: a violation of ${kind} is found within one event`, async () => {
    const lines = [before, after, before].map((value) => `${kind} ${value}`);
    const run = await runWith(printing(...lines));
    assert.deepEqual(typesOf(run), [`invariant-${kind}`]);
    assert.ok(run.explanation[0].includes(cause), run.explanation[0]);
  });
}

Deno.test("printed state: a line that cannot be checked gives its cause instead of a verdict", async () => {
  for (
    const [state, cause] of [
      ["decided", /KIND JSON/],
      ["decided {1: 'a'}", /not JSON/],
      ["decided [1]", /must be/],
      ['sums {"n0": 1}', /must be/],
      ['sets {"insert": [1]}', /add and remove/],
      [`decided {"1": "${"x".repeat(1e6)}"}`, /million/],
    ] as const
  ) {
    await assert.rejects(
      runWith(printing(state)),
      (error) =>
        error instanceof UnusableError && cause.test(error.message) &&
        error.message.length < 1000,
    );
  }
});

Deno.test("printed state: an unknown kind gets one note with the nearest name", async () => {
  for (
    const reveal of [printing("sum {}"), (node: Node) => node.reveal("sum", {})]
  ) {
    const { notes } = await runWith(reveal);
    assert.equal(notes.length, 1);
    assertMentions(notes[0], "sum", "sums");
  }
});

Deno.test("printed state: any text is read exactly or rejected as malformed", async () => {
  const kinds = fc.constantFrom(...PRINTED_KINDS);
  const texts = fc.oneof(fc.json(), fc.string());
  await fc.assert(fc.property(kinds, texts, ([name, create], text) => {
    try {
      const { kind, value } = parseStateLine(`reveal state: ${name} ${text}`);
      assert.equal(kind, name);
      assert.deepEqual(
        JSON.parse(canonicalJson(value)),
        JSON.parse(canonicalJson(JSON.parse(text))),
      );
      create().update(value);
    } catch (error) {
      if (!(error instanceof MalformedState)) throw error;
    }
  }));
});

Deno.test(
  "printed state: fuzz shows what an executable changed, and notes an unknown kind",
  needs("linux-x64", "python3", "slow"),
  async () => {
    using folder = folderWith({
      "node.py": pythonNode(
        'print("reveal state:", sys.argv[1], json.dumps({7: message["dest"]}), ' +
          'file=sys.stderr) or body["echo"]',
      ),
    });
    const fuzz = (kind: string) =>
      shell(
        'chmod +x node.py; "$GLOMERS" fuzz -w echo --bin node.py --seed a ' +
          `--node-count 2 --runs 2 --shrink-runs 10 --no-report -- ${kind}`,
        folder.path,
      );
    const checked = await fuzz("decided");
    assert.equal(checked.code, 1, checked.text);
    for (const id of ["n0", "n1"]) {
      assert.match(checked.text, new RegExp(`decided\\W+7\\b.*"${id}"`));
    }
    const misspelled = await fuzz("decide");
    assert.equal(misspelled.code, 0, misspelled.text);
    assert.equal(misspelled.text.match(/\bdecided\b/g)?.length, 1);
  },
);
