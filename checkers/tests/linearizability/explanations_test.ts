/** Tests which operations and causes are reported for small histories. */
import assert from "node:assert/strict";
import { formatFindings } from "../../findings/text.ts";
import { check } from "../../mod.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { assertSnapshot } from "@glomers/test-support";

/** A history and the expected fields of its first finding. */
interface Example {
  readonly model: string;
  readonly events: readonly (readonly Event[] | Event)[];
  readonly operations: readonly number[];
  /** @default "nonlinearizable" */
  readonly type?: string;
  readonly called?: string;
  readonly cause?: string;
  readonly key?: unknown;
}

const write = (value: unknown) => op(0, "write", value);
const read = (value: unknown) => op(2, "read", null, value);
const put = (text: string) => op(0, "put", text);
const get = (text: string) => op(2, "get", null, text);
const failed = (f: string, value: unknown, error?: unknown) =>
  op(1, f, value, value, "fail", { error });
const atKey = (key: string, events: readonly Event[]): Event[] =>
  events.map((event) => ({ ...event, key }));
const repeat = (count: number, events: (i: number) => readonly Event[]) =>
  Array.from({ length: count }, (_, i) => events(i)).flat();

const slowWrite = op(3, "write", 9);
const slowCas = op(1, "cas", [2, 5]);

const examples: Readonly<Record<string, Example>> = {
  "a rejected compare-and-set is not blamed for a stale read": {
    model: "cas-register",
    events: [write(7), failed("cas", [5, 7]), write(8), read(7)],
    called: "stale",
    operations: [4, 6],
  },
  "a rejected write is not blamed for a value that another write produced": {
    model: "register",
    events: [write(7), write(8), failed("write", 7, "disk full"), read(7)],
    called: "stale",
    operations: [2, 6],
  },
  "a timeout is not blamed if the history stays invalid": {
    model: "register",
    events: [write(1), failed("write", 2, "timeout"), read(2), read(3)],
    operations: [4],
  },
  "only the timeout that matters is blamed": {
    model: "register",
    events: [
      atKey("x", [...write(1), ...failed("write", 3, "timeout")]),
      atKey("x", [...failed("write", 2, "timeout"), ...read(2)]),
    ],
    cause: "timeout-recorded-as-failure",
    operations: [4, 6],
    key: "x",
  },
  "a rejected write that was read gets no advice about timeouts": {
    model: "register",
    events: [write(1), failed("write", 2, "disk full"), read(2)],
    cause: "failed-operation-took-effect",
    operations: [2, 4],
  },
  "a wrong refusal is not a failed write that took effect": {
    model: "cas-register",
    events: [write(1), failed("cas", [1, 2], [22, "differs"])],
    type: "refused",
    operations: [0, 2],
  },
  "an impossible compare-and-set is blamed instead of a correct read": {
    model: "cas-register",
    events: [
      write(6),
      slowWrite[0],
      slowCas[0],
      read(6),
      slowWrite[1],
      slowCas[1],
    ],
    operations: [3],
  },
  "an impossible compare-and-set is blamed instead of the read of its value": {
    model: "cas-register",
    events: [write(6), slowCas[0], read(5), slowCas[1]],
    operations: [2],
  },
  "overlapping operations are explained by cases": {
    model: "cas-register",
    events: [write(2), slowCas[0], write(0), slowCas[1], read(5)],
    operations: [3, 6],
  },
  "reading a new value and then the old one is a conflict but not a stale read":
    {
      model: "register",
      events: [write(1), slowWrite[0], read(9), read(1), slowWrite[1]],
      operations: [3, 5],
    },
  "a conflict after a long history stays small": {
    model: "register",
    events: [
      repeat(300, (i) => [...write(i % 5), ...read(i % 5)]),
      [slowWrite[0], ...read(9), ...read(4), slowWrite[1]],
    ],
    operations: [1201, 1203],
  },
  "an empty read after a write is reported as forgotten": {
    model: "register",
    events: [write(1), read(null)],
    type: "forgotten",
    operations: [0, 2],
  },
  "two clients that hold a lock at once are found after many correct acquisitions":
    {
      model: "mutex",
      events: [
        repeat(
          100,
          (i) => [...op(i % 5, "acquire", null), ...op(i % 5, "release", null)],
        ),
        op(1, "acquire", null),
        op(2, "acquire", null),
      ],
      operations: [400, 402],
    },
  "an append is applied twice": {
    model: "kv",
    events: [
      atKey("k", [...op(0, "append", "a;"), ...op(0, "append", "b;")]),
      atKey("k", op(1, "get", null, "a;b;b;")),
    ],
    cause: "applied-twice",
    operations: [2, 4],
    key: "k",
  },
  "a repeated substring is not a repeated append": {
    model: "kv",
    events: [
      op(0, "append", "a"),
      op(0, "append", "ab"),
      op(1, "get", null, "aba"),
    ],
    operations: [4],
  },
  "the monitor names the element if the conflict search reaches its limit": {
    model: "linearizable-set",
    events: [
      repeat(12, (i) => op(0, "add", i)),
      read(Array.from({ length: 11 }, (_, i) => i + 1)),
    ],
    operations: [0, 24],
  },
  "an element is popped twice": {
    model: "stack",
    events: [op(0, "push", 1), op(1, "pop", null, 1), op(2, "pop", null, 1)],
    operations: [0, 2, 4],
  },
  "an element is dequeued twice from a queue without keys": {
    model: "unordered-queue",
    events: [
      op(0, "enqueue", 1),
      op(1, "dequeue", null, 1),
      op(2, "dequeue", null, 1),
    ],
    operations: [0, 2, 4],
  },
  "an element overtakes another": {
    model: "fifo-queue",
    events: [
      op(0, "enqueue", 1),
      op(0, "enqueue", 2),
      op(1, "dequeue", null, 2),
    ],
    operations: [0, 2, 4],
  },
  "a value whose type changed is the first finding": {
    model: "register",
    events: [write(12), read("12"), write(13), read("13")],
    type: "types-differ",
    cause: "changed-types",
    operations: [1, 3],
  },
  "values of different keys are not compared for type changes": {
    model: "register",
    events: [atKey("x", write(1)), atKey("y", [...write(2), ...read("1")])],
    operations: [4],
    key: "y",
  },
  "type changes are ignored by a model that compares text": {
    model: "kv",
    events: [op(0, "put", 1), op(0, "get", null, "1"), op(0, "get", null, "2")],
    operations: [4],
  },
  "a read of an overwritten text is stale despite appends": {
    model: "kv",
    events: [put("a"), op(0, "append", "b"), put("c"), get("ab")],
    called: "stale",
    operations: [4, 6],
  },
  "a read of a text that never existed is not stale": {
    model: "kv",
    events: [put("a"), put("c"), op(0, "append", "b"), get("ab")],
    operations: [2, 6],
  },
  "no operation succeeds": {
    model: "register",
    events: [op(0, "write", 1, 1, "info", { error: "bad-command" })],
    type: "nothing-succeeded",
    operations: [0],
  },
};

function findingsOf({ model, events }: Example) {
  return check(history(...events.flat()), model).findings ?? [];
}

for (const [name, example] of Object.entries(examples)) {
  Deno.test(name, () => {
    const [finding] = findingsOf(example);
    assert.equal(finding.type, example.type ?? "nonlinearizable");
    assert.deepEqual(finding.operations, example.operations);
    assert.equal(finding.called, example.called);
    assert.equal(finding.cause?.type, example.cause);
    assert.equal(finding.key, example.key);
  });
}

Deno.test("the findings match their snapshot", () => {
  const texts = Object.entries(examples).map(([name, example]) =>
    [`# ${name}`, ...formatFindings(findingsOf(example))].join("\n")
  );
  assertSnapshot(
    import.meta.url,
    "linearizability/explanations",
    texts.join("\n\n"),
  );
});

Deno.test("each finding for a keyed set names its key", () => {
  const events = ["x", "y"].flatMap((key) =>
    atKey(key, [...op(0, "add", 1), ...read([])])
  );
  const { findings = [] } = check(history(...events), "set");
  assert.deepEqual(findings.map(({ key }) => key), ["x", "y"]);
});
