/** Findings as a person would tell them. */
import assert from "node:assert/strict";
import { type History } from "../../../checkers/history.ts";
import { checkLinearizableRegisters } from "../../../checkers/linearizability/registers.ts";
import { check } from "../../../checkers/mod.ts";
import {
  anomalyTypes,
  type CheckResult,
  explainedTypes,
} from "../../../checkers/result.ts";
import { plain, type Story } from "../../../checkers/findings/sentence.ts";
import {
  type Event,
  history,
  op,
  transactionHistory,
} from "../../support/history.ts";

/** What a story says, line by line. */
function linesOf({ headline, steps, remarks = [], cause }: Story): string[] {
  return [
    plain(headline),
    ...steps.map(({ text }) => plain(text)),
    ...remarks.map(plain),
    ...cause ? [plain(cause.text)] : [],
  ];
}

/** The first story of a wrong history. */
function storyOf(events: History, model: string, options = {}): Story {
  const result = check(events, model, options);
  assert.equal(result.valid, false);
  const [story] = result.stories ?? [];
  assert.ok(story, `${model} tells a story`);
  return story;
}

const linesIn = (...events: readonly Event[]) => ({
  by: (model: string) => linesOf(storyOf(history(...events), model)),
});

const models = (...consistencyModels: string[]) => ({ consistencyModels });

const begin = (process: number, f: string, value: unknown): Event => ({
  process,
  type: "invoke",
  f,
  value,
});
const end = (process: number, f: string, value: unknown): Event => ({
  process,
  type: "ok",
  f,
  value,
});

Deno.test("stories: a message that was acknowledged is lost, one that may not have gone in is not", () => {
  const lines = linesIn(
    ...op(0, "enqueue", 1),
    ...op(1, "enqueue", 2, 2, "info"),
    ...op(0, "drain", null, []),
  ).by("total-queue");
  assert.deepEqual(lines, [
    "1 was acknowledged, but never came out",
    "Process 0 enqueued 1.",
    "Process 0 took all that was left, which was nothing.",
    "2 doesn't count: nobody knows whether it went in.",
  ]);
});

const timedOut = "Its error says timeout: then record `info`, since `fail` " +
  "means that it never happened.";

Deno.test("stories: a read of a write that timed out says how to record it", () => {
  const failed = (error: unknown) =>
    linesIn(
      ...op(0, "write", 1),
      ...op(1, "write", 2, 2, "fail", { error }),
      ...op(2, "read", null, 2),
    ).by("register");
  assert.deepEqual(failed("timeout"), [
    "A read returned 2, whose write had failed",
    "Process 1 wrote 2, recorded as failed by a timeout.",
    "Process 2 read 2.",
    timedOut,
  ]);
  assert.ok(failed([0, "no reply"]).includes(timedOut));
  assert.ok(!failed("disk full").includes(timedOut));
  const txns = transactionHistory("fail: w x 1\n\nr x 1")
    .map((op) => op.type === "fail" ? { ...op, error: "Timed out" } : op);
  const story = storyOf(txns, "rw-register", models("read-committed"));
  assert.deepEqual(linesOf(story), [
    "A read returned 1, whose write had failed",
    "Process 0 wrote 1 to x, recorded as failed by a timeout.",
    "Process 2 read 1 from x.",
    timedOut,
  ]);
});

Deno.test("stories: of overlapping operations each order is told", () => {
  const lines = linesIn(
    ...op(1, "write", 4),
    begin(3, "cas", [4, 2]),
    ...op(1, "write", 0),
    end(3, "cas", [4, 2]),
    ...op(3, "read", null, 2),
  ).by("cas-register");
  assert.deepEqual(lines, [
    "Process 3 read 2, which cannot be there",
    "Process 1 wrote 0.",
    "Process 3 changed 4 to 2.",
    "Process 3 read 2.",
    "If process 1 wrote 0 first, the value was 0 when process 3 changed 4 to 2.",
    "If process 3 changed 4 to 2 first, the value was 0 when process 3 read 2.",
  ]);
});

Deno.test("stories: what the value was is what was written last before", () => {
  const never = linesIn(...op(0, "write", 1), ...op(1, "read", null, 0));
  assert.deepEqual(never.by("register"), [
    "Process 1 read 0, which cannot be there",
    "Process 0 wrote 1.",
    "Process 1 read 0.",
    "The value was 1 when process 1 read 0.",
  ]);
  const overlapping = linesIn(
    ...op(0, "write", 1),
    ...op(0, "write", 2),
    begin(1, "read", null),
    begin(2, "read", null),
    end(1, "read", 2),
    end(2, "read", 1),
  );
  assert.deepEqual(overlapping.by("register"), [
    "Stale read: process 2 read 1",
    "Process 0 wrote 2.",
    "Process 2 read 1.",
    "The value was 2 when process 2 read 1.",
  ]);
  const unknown = linesIn(
    ...op(0, "write", 1),
    ...op(0, "write", 2, 2, "info"),
    ...op(1, "read", null, 2),
    ...op(2, "read", null, 1),
  );
  assert.deepEqual(unknown.by("register").slice(-2), [
    "If process 1 read 2 first, the value was 1 then.",
    "If process 0 wrote 2 first, the value was 2 when process 2 read 1.",
  ]);
});

Deno.test("stories: half of a transaction was seen", () => {
  const story = storyOf(
    transactionHistory(`
      append x 1, append y 1
      r y [], r x [1]

      r x [1], r y [1]`),
    "list-append",
    models("snapshot-isolation"),
  );
  assert.deepEqual(linesOf(story), [
    "T1 saw only half of T2",
    "T2, of process 0, appended 1 to y and 1 to x.",
    "T1, of process 1, saw 1 in x, but not 1 in y.",
  ]);
  assert.match(plain(story.meaning ?? []), /^Read skew \(G-single-item\): /);
  assert.match(plain(story.meaning ?? []), /Snapshot isolation forbids it\.$/);
});

Deno.test("stories: an id that a float can't hold is told from others", () => {
  const id = 7541000000000001000n;
  const lines = (id: unknown) =>
    linesIn(...op(0, "generate", null, id), ...op(1, "generate", null, id))
      .by("unique-ids");
  assert.deepEqual(lines(id), [
    `The id ${id} was given out more than once`,
    `Process 0 got the id ${id}.`,
    `Process 1 got the id ${id}.`,
    "Numbers above 2^53 are often rounded: send ids as strings.",
  ]);
  assert.equal(lines("a").length, 3);
});

Deno.test("stories: a count says how far it is off", () => {
  const [headline] = linesIn(
    ...op(0, "add", 6),
    ...op(1, "add", 5),
    ...op(1, "read", null, 5, "ok", { final: true }),
  ).by("g-counter");
  assert.equal(headline, "The final count is too low: 5 instead of 11");
});

Deno.test("stories: a wrong total names the transfer of which half is missing", () => {
  const move = (amount: number) => ({ from: "a", to: "b", amount });
  const lines = linesIn(
    ...op(0, "read", null, { a: 50, b: 50 }),
    ...op(2, "transfer", move(7)),
    begin(0, "transfer", move(5)),
    ...op(1, "read", null, { a: 38, b: 57 }),
    end(0, "transfer", move(5)),
  ).by("bank");
  assert.deepEqual(lines, [
    "The total was 95 instead of 100",
    "Process 1 read 95 in all.",
    "Process 0 moved 5 from a to b.",
    "This transfer explains it, if only one half of it was seen.",
  ]);
});

/** Headlines of small histories, one for each kind of checker. */
const headlines: readonly (readonly [
  model: string,
  events: readonly Event[],
  headline: string,
])[] = [
  ["register", [
    ...op(0, "write", 1),
    ...op(0, "write", 2),
    ...op(1, "read", null, 1),
  ], "Stale read: process 1 read 1"],
  ["mutex", [
    ...op(0, "acquire", null),
    ...op(1, "acquire", null),
  ], "Process 1 took the lock, which was impossible"],
  ["fifo-queue", [
    ...op(0, "enqueue", 1),
    ...op(0, "enqueue", 2),
    ...op(2, "dequeue", null, 2),
    ...op(2, "dequeue", null, 1),
  ], "1 went in before 2, but came out after it"],
  ["queue", [
    ...op(0, "enqueue", 1),
    ...op(1, "dequeue", null, 1),
    ...op(2, "dequeue", null, 1),
  ], "1 came out more than once"],
  ["long-fork", [
    ...op(2, "txn", [["r", 0, null], ["r", 1, null]], [["r", 0, 1], [
      "r",
      1,
      null,
    ]]),
    ...op(3, "txn", [["r", 0, null], ["r", 1, null]], [["r", 0, null], [
      "r",
      1,
      1,
    ]]),
  ], "Two reads saw two writes in opposite orders"],
  ["sequential", [
    ...op(1, "read", [1, null], [1, ["1_1", null]]),
  ], '"1_1" was seen without what was written before'],
  ["monotonic", [
    ...op(0, "read", null, { x: 3 }),
    ...op(1, "read", null, { x: 2 }),
  ], "A later read showed less than an earlier one"],
  ["causal", [
    ...op(0, "write", ["k", 1]),
    ...op(0, "read", ["k", null], ["k", 0]),
  ], "Process 0 read 0, not what was written last"],
  ["causal-reverse", [
    ...op(0, "write", 1),
    ...op(0, "write", 2),
    ...op(1, "read", null, [2]),
  ], "2 was seen without 1, which came first"],
  ["counter", [
    ...op(0, "add", 6),
    ...op(1, "read", null, 5),
  ], "The counter was 5, not 6 or more"],
  ["set", [
    ...op(0, "add", 1),
    ...op(1, "read", null, []),
  ], "1 was acknowledged, then lost"],
  ["kafka", [
    ...[7, 8, 9].flatMap((value, at) =>
      op(0, "send", [["send", "k", value]], [["send", "k", [at, value]]])
    ),
    ...op(2, "assign", ["k"]),
    ...op(2, "poll", [["poll"]], [["poll", { k: [[0, 7], [1, 8]] }]]),
    ...op(1, "assign", ["k"]),
    ...op(1, "poll", [["poll"]], [["poll", { k: [[0, 7]] }]]),
    ...op(1, "poll", [["poll"]], [["poll", { k: [[2, 9]] }]]),
  ], "Process 1 never got 8, but later messages"],
];

for (const [model, events, headline] of headlines) {
  Deno.test(`stories: ${model}: ${headline}`, () => {
    const story = storyOf(history(...events), model);
    assert.equal(plain(story.headline), headline);
    assert.ok(story.steps.length > 0);
    assert.ok(story.meaning !== undefined);
  });
}

/** Headlines of transactions, by the model that forbids them. */
const transactions: readonly (readonly [
  model: string,
  text: string,
  headline: string,
])[] = [
  [
    "serializable",
    "r x _, w y 1\nr y _, w x 1",
    "T1 and T2 missed each other's writes",
  ],
  [
    "serializable",
    "w x 0\n\nr x 0, w x 1\nr x 0, w x 2",
    "Two transactions replaced the same value of x",
  ],
  [
    "strict-serializable",
    "w x 1\n\nr x _",
    "T1 missed what T2 had written before",
  ],
  [
    "snapshot-isolation",
    "w x 1\nw y 1\nr x 1, r y _\nr x _, r y 1",
    "Two reads saw two writes in opposite orders",
  ],
  [
    "read-atomic",
    "w x 1, w y 1\nr x 1, r y _",
    "A transaction saw only half of another",
  ],
  [
    "read-atomic",
    "w x 1\nr x _, r x 1",
    "Process 1 found x changed within one transaction",
  ],
];

for (const [model, text, headline] of transactions) {
  Deno.test(`stories: ${model}: ${headline}`, () => {
    const events = transactionHistory(text);
    const story = storyOf(events, "rw-register", models(model));
    assert.equal(plain(story.headline), headline);
    assert.ok(story.steps.length > 0);
  });
}

Deno.test("stories: what they say exactly stands in the explanation, and all of it is told", () => {
  const results: CheckResult[] = [
    ...headlines.map(([model, events]) => check(history(...events), model)),
    ...transactions.map(([model, text]) =>
      check(transactionHistory(text), "rw-register", models(model))
    ),
  ];
  for (const { stories = [], explanation = [] } of results) {
    const told = stories.flatMap(({ exactly, besides = [] }) => [
      exactly,
      ...besides,
    ]);
    const isTold = (text: string) => told.some((it) => text.endsWith(it));
    assert.deepEqual(explanation.filter((text) => !isTold(text)), []);
    for (const { headline } of stories) {
      const words = plain(headline).split(" ");
      assert.ok(words.length <= 10, plain(headline));
    }
  }
});

Deno.test("stories: a stale read is told by two operations, however long the history is", () => {
  const events = Array.from({ length: 300 }, (_, i) => [
    ...op(i % 3, "write", i % 5),
    ...op(3, "read", null, i % 5),
  ]).flat();
  const stale = [...events, ...op(1, "write", 3), ...op(2, "read", null, 4)];
  assert.deepEqual(linesIn(...stale).by("register"), [
    "Stale read: process 2 read 4",
    "Process 1 wrote 3.",
    "Process 2 read 4.",
    "The value was 3 when process 2 read 4.",
  ]);
});

Deno.test("stories: a stale read of a transaction needs no circle of all between", () => {
  const story = storyOf(
    transactionHistory(
      ["0: w x 1", "1: r x 1", "1: w y 2", "1: w x 3", "2: r x 3", "2: r x 1"]
        .join("\n\n"),
    ),
    "rw-register",
  );
  assert.deepEqual(linesOf(story), [
    "Process 2 read 1, which 3 had replaced",
    "Process 0 wrote 1 to x.",
    "Process 1 wrote 3 to x.",
    "Process 2 read 1 from x.",
  ]);
  assert.match(
    plain(story.meaning ?? []),
    /^Stale read: .* Strict serializable forbids it\.$/,
  );
});

Deno.test("stories: who released a lock is not left out of what contradicts itself", () => {
  const turn = (process: number) => [
    ...op(process, "acquire", null),
    ...op(process, "release", null),
  ];
  const turns = Array.from({ length: 40 }, (_, i) => turn(i % 5)).flat();
  const good = check(history(...turns, ...turn(1)), "mutex");
  assert.equal(good.valid, true);
  const lines = linesIn(
    ...turns,
    ...op(1, "acquire", null),
    ...op(2, "acquire", null),
  ).by("mutex");
  assert.deepEqual(lines, [
    "Process 2 took the lock, which was impossible",
    "Process 1 took the lock.",
    "Process 2 took the lock.",
    "The mutex was held when process 2 took the lock.",
  ]);
});

Deno.test("stories: where nothing is decided, it says how far all was right, and what helps", () => {
  const writes = Array.from(
    { length: 12 },
    (_, i) => begin(10 + i, "write", i),
  );
  const reads = Array.from(
    { length: 12 },
    (_, i) => op(1, "read", null, 11 - i),
  );
  const result = checkLinearizableRegisters(
    history(...writes, ...reads.flat()),
    { isKeyed: false, limits: { configurations: 5, bytes: 1e6 } },
  );
  assert.equal(result.valid, "unknown");
  const [story] = result.stories ?? [];
  assert.deepEqual(linesOf(story), [
    "Undecided: too many operations overlapped",
    "Up to operation 14, nothing wrong was found.",
    "12 operations may have worked or not: use fewer clients, or more keys.",
  ]);
});

Deno.test("stories: only what is explained is named in the end", () => {
  const result = check(
    transactionHistory(`
      w x 1, w y 1, w z 1
      fail: w v 5

      r x 1, r x _
      r x 1, r y _, w y 2
      r z 1, r v 5, w x 4
      r v 5, r u 9`),
    "rw-register",
  );
  const named = explainedTypes(result);
  assert.equal(named.length, result.stories?.length);
  assert.ok(named.includes("dirty read (G1a)"), `${named}`);
  assert.ok(
    anomalyTypes(result).length > named.length,
    `${anomalyTypes(result)}`,
  );
});

Deno.test("stories: a circle at a single key has the name that people give it", () => {
  const meaning = (text: string, model: string) => {
    const story = storyOf(
      transactionHistory(text),
      "list-append",
      models(model),
    );
    return [
      plain(story.headline),
      `${plain(story.meaning ?? [])}`.split(":")[0],
    ];
  };
  assert.deepEqual(
    meaning("append x 1\nr x [], r x [1]", "consistent-view"),
    [
      "T1 read x twice, and T2 came between",
      "Non-repeatable read (G-single-item)",
    ],
  );
});

Deno.test("stories: who was refused is not blamed for a value that others wrote", () => {
  const refused = { error: [22, "it is another value"] };
  const lines = linesIn(
    ...op(0, "write", 1),
    ...op(1, "cas", [5, 1], [5, 1], "fail", refused),
    ...op(0, "write", 2),
    ...op(2, "read", null, 1),
  ).by("cas-register");
  assert.deepEqual(lines, [
    "Stale read: process 2 read 1",
    "Process 0 wrote 2.",
    "Process 2 read 1.",
    "The value was 2 when process 2 read 1.",
  ]);
});

Deno.test("stories: a write that was answered last is the first if it was read early", () => {
  const lines = linesIn(
    // Without this read, an initial value of 1 would explain the history.
    ...op(2, "read", null, null),
    begin(0, "write", 1),
    ...op(2, "read", null, 1),
    ...op(4, "write", 4),
    end(0, "write", 1),
    ...op(3, "read", null, 1),
  ).by("register");
  assert.equal(
    lines.at(-1),
    "First process 0 wrote 1, though that was answered later: process 2 read 1 already before process 4 wrote 4.",
  );
});

Deno.test("stories: a value that no other transaction wrote says how keys begin", () => {
  for (const text of ["r x 2, w x 2", "r x 2, w x 3"]) {
    const story = storyOf(transactionHistory(text), "rw-register");
    assert.match(linesOf(story).join(), /Keys begin empty.*there before/);
  }
});

Deno.test("stories: failed adds are named if they explain a sum, and only then", () => {
  for (const model of ["counter", "g-counter"]) {
    const told = (sum: number) =>
      linesIn(
        ...op(0, "add", 2, 2, "fail"),
        ...op(0, "add", 5, 5, "fail"),
        ...op(1, "read", null, sum, "ok", { final: true }),
      ).by(model).join();
    assert.match(told(2), /A failed add of 2 would explain it/);
    assert.match(told(7), /2 failed adds would explain it/);
    assert.doesNotMatch(told(3), /failed/);
  }
});

Deno.test("stories: a read is called stale only if its value was there, and was replaced before", () => {
  const called = (value: number, options = {}) => {
    const events = history(
      ...op(0, "write", 1),
      ...op(0, "write", 2),
      ...op(1, "read", null, value),
    );
    const result = check(events, "register", options);
    assert.deepEqual(anomalyTypes(result), ["nonlinearizable"]);
    return explainedTypes(result);
  };
  assert.deepEqual(called(1), ["stale read (nonlinearizable)"]);
  assert.deepEqual(called(0, { initial: 0 }), ["stale read (nonlinearizable)"]);
  assert.deepEqual(called(7), ["linearizability violation (nonlinearizable)"]);
});

Deno.test("stories: a register's headline has ten words at most, with node and key", () => {
  const at = { node: "n1" };
  const headlines = [
    op(1, "read", [5, null], [5, 2], "ok", at),
    op(1, "read", [5, null], [5, null], "ok", at),
    op(1, "cas", [5, [2, 3]], undefined, "ok", at),
  ].map((last) => {
    const { stories = [] } = checkLinearizableRegisters(
      history(...op(0, "write", [5, 1]), ...last),
    );
    return plain(stories[0].headline);
  });
  for (const headline of headlines) {
    assert.match(headline, /n1.* key 5/);
    assert.ok(headline.split(" ").length <= 10, headline);
  }
});
