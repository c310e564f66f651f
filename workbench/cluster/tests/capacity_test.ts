/** Tests the queues of `--capacity`, and that their verdict is fair. */
import assert from "node:assert/strict";
import { findingsOf, plain } from "@glomers/checkers/findings";
import {
  ErrorCode,
  integer,
  message,
  type Node,
  type Program,
  RpcError,
  string,
} from "@glomers/maelstrom";
import { needs } from "@glomers/test-support";
import { parseRun, wordsFor } from "../api/options.ts";
import { VirtualScheduler } from "../clock/scheduler.ts";
import { type FaultStep } from "../api/faults.ts";
import { Inbox } from "../network/inbox.ts";
import { Packet } from "../network/journal.ts";
import { remediesFor } from "../run/overload/remedies.ts";
import { reevaluateRun } from "../run/reevaluate.ts";
import { kindsOf } from "../run/test_result.ts";
import { simulate } from "../run/run.ts";
import { type Simulation } from "../run/simulation.ts";

const news = message("news", { value: integer }, {});
const filler = message("filler", { text: string });

interface Design {
  /** The factor by which the timeout grows with each retry. */
  readonly backoff?: number;
  /** A value that nobody has broadcast, but that every read returns. */
  readonly invented?: number;
  readonly extra?: (node: Node) => void;
}

/** Returns a broadcast node that resends each value until it is acknowledged. */
const resender =
  ({ backoff = 1, invented, extra }: Design): Program => (node) => {
    const values = new Set<unknown>(invented === undefined ? [] : [invented]);
    node.on(news, ({ value }) => {
      values.add(value);
      return { type: "news_ok" };
    });
    async function deliver(peer: string, value: number): Promise<void> {
      for (let timeout = 100;; timeout = Math.min(timeout * backoff, 3000)) {
        const reply = node.rpc(peer, news({ value }), { timeout });
        if (await reply.then(() => true, () => false)) return;
      }
    }
    node.on(filler, () => {});
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages: [...values] }),
      broadcast({ message }) {
        values.add(message);
        for (const peer of node.peers) deliver(peer, message as number);
        return { type: "broadcast_ok" };
      },
    });
    node.onInit(() => extra?.(node));
  };

/** Keeps a receiver with a capacity of 100 busy for some seconds. */
const occupy = (node: Node, id: string, seconds: number): void =>
  node.send(id, filler({ text: "x".repeat(10_000 * seconds) }));

/** Isolates n0 from 1 s until the time limit. */
const ISOLATION: FaultStep[] = ["n1", "n2"].map((peer) => ({
  at: 1000,
  do: "cut",
  link: ["n0", peer],
}));

const FLAGS = "-w broadcast --program x.ts --seed 1 --node-count 3 " +
  "--time-limit 10 --rate 10 --capacity 100";

const TOO_MUCH = "--rate 200 --time-limit 3";

const runOf = (flags: string = "", steps: FaultStep[] = ISOLATION) => ({
  ...parseRun(`${FLAGS} ${flags}`.trim().split(" ")),
  faultScript: { file: "", steps },
});

const typesOf = (result: Simulation): string[] =>
  findingsOf(result).map(({ type }) => type);
const textOf = (result: Simulation): string =>
  findingsOf(result)
    .flatMap((
      { headline, cause, remarks = [] },
    ) => [headline, cause?.text ?? [], ...remarks])
    .map(plain).join(" ");

Deno.test("capacity: a message counts once per 100 bytes, and a pause stops the work", async () => {
  const clock = new VirtualScheduler();
  const handled: number[] = [];
  const dropped: Packet[] = [];
  const inbox = new Inbox(
    clock,
    10,
    () => handled.push(clock.now()),
    (packet) => dropped.push(packet),
  );
  const add = (bytes: number): void => {
    const body = { type: "x".repeat(bytes - '{"type":""}'.length) };
    inbox.add(new Packet(0, "n1", "n0", body, undefined));
  };
  for (const bytes of [20, 100, 250, 100, 100]) add(bytes);
  clock.after(460, () => inbox.pause());
  clock.after(1000, () => inbox.resume());
  clock.after(1150, () => inbox.clear());
  await clock.run(new Promise<void>((done) => clock.after(5000, done)));
  assert.deepEqual([handled, dropped.length], [[100, 200, 450, 1100], 1]);
  const [{ count, copies }] = inbox.seconds[0]!.arrivals.values().drop(1);
  assert.deepEqual({ count, copies }, { count: 3, copies: 2 });
});

Deno.test("capacity: a retry storm is explained once, and backoff ends it", async () => {
  const storm = await simulate(runOf(), resender({}));
  assert.deepEqual([storm.valid, typesOf(storm)], [false, ["overload"]]);
  assert.match(
    textOf(storm),
    /queue of n0 .* from 1\d s .* `news` messages from n1 and n2, .* 9\d% were copies.* From 1 s to 10 s, the run had 2 cut links/,
  );
  assert.match(
    textOf(storm),
    /repeat `news` messages with exponential backoff/,
  );
  const calm = await simulate(runOf(), resender({ backoff: 2 }));
  assert.equal(calm.valid, true);
  assert.ok(calm.queues!.longest.wait < 1000);
});

Deno.test("capacity: each remedy needs its evidence", () => {
  const small = {
    type: "news",
    senders: ["n1"],
    isReply: false,
    work: 1000,
    count: 100,
    bytes: 5000,
    copies: 10,
  };
  const cases = [
    [{}, ["in flight"]],
    [{ copies: 90 }, ["backoff"]],
    [{ bytes: 500_000 }, ["smaller"]],
    [{ copies: 90, bytes: 500_000 }, ["backoff", "smaller"]],
    [{ isReply: true }, ["requests", "in flight"]],
    [{ senders: ["clients"], copies: 90 }, null],
  ] as const;
  for (const [change, expected] of cases) {
    const text = remediesFor("n0", { ...small, ...change }).join(" ");
    assert.deepEqual(
      text.match(/requests|in flight|backoff|smaller/g),
      expected,
    );
  }
});

Deno.test("capacity: without the flag, nothing is queued or judged", async () => {
  const run = { ...runOf(), capacity: undefined };
  const result = await simulate(run, resender({}));
  assert.deepEqual([result.valid, result.queues], [true, undefined]);
});

Deno.test(
  "capacity: a wrong answer is reported before the overload",
  needs("slow"),
  async () => {
    const result = await simulate(runOf(), resender({ invented: -7 }));
    assert.deepEqual(typesOf(result), ["phantom", "overload"]);
    const busy = await simulate(runOf(TOO_MUCH), resender({ invented: -7 }));
    assert.deepEqual([busy.valid, typesOf(busy)[0]], [false, "phantom"]);
  },
);

Deno.test("capacity: a burst at a healthy node is a flood only if a fault caused it", async () => {
  const steps: FaultStep[] = [{ at: 5000, do: "kill", node: "n0" }];
  /** Returns a node that sends a burst at the given starts of n0. */
  const burstsAt = (isBursting: (isRestart: boolean) => boolean): Program => {
    let firstStart: number | undefined;
    return resender({
      backoff: 2,
      extra(node) {
        if (node.id !== "n0") return;
        firstStart ??= node.now();
        if (isBursting(node.now() > firstStart + 1000)) occupy(node, "n1", 6);
      },
    });
  };
  const run = runOf("--allow-loss-on-kill --converges-within 30", steps);
  const afterRestart = await simulate(run, burstsAt((isRestart) => isRestart));
  assert.ok(typesOf(afterRestart).includes("flood"));
  assert.match(
    textOf(afterRestart),
    /flooded n1.*`filler` message from n0.* 1 kill of n0/,
  );
  assert.match(textOf(afterRestart), /make `filler` messages smaller/);
  assert.doesNotMatch(textOf(afterRestart), /backoff/);
  const atEveryStart = await simulate(run, burstsAt(() => true));
  assert.ok(!typesOf(atEveryStart).includes("flood"));
});

Deno.test(
  "capacity: an Unknown verdict names the traffic that is too much",
  needs("slow"),
  async () => {
    const cases: [string, Design, RegExp][] = [
      [TOO_MUCH, {}, /Lower `--rate`/],
      [
        "",
        { extra: (node) => occupy(node, "n1", 3) },
        /starting nodes send less/,
      ],
      [
        "",
        { extra: (node) => node.every(1000, () => occupy(node, "n1", 0.4)) },
        /idle nodes send less/,
      ],
    ];
    for (const [flags, design, advice] of cases) {
      const result = await simulate(runOf(flags), resender(design));
      assert.deepEqual(
        [result.valid, typesOf(result)],
        ["unknown", ["too-much-load"]],
        textOf(result),
      );
      assert.match(textOf(result), advice);
      assert.doesNotMatch(textOf(result), /backoff|smaller|in flight/);
      assert.equal(/--rate/.test(textOf(result)), flags !== "");
    }
  },
);

Deno.test(
  "capacity: a deadline that is too short gets no verdict, but a longer one",
  needs("slow"),
  async () => {
    const load = "--time-limit 15 --rate 30 --concurrency 8n";
    const short = await simulate(
      runOf(`${load} --recovers-within 1`),
      resender({}),
    );
    assert.equal(short.valid, "unknown");
    const [, advice] = textOf(short).match(/`(--recovers-within \d+)`/) ?? [];
    const longer = await simulate(runOf(`${load} ${advice}`), resender({}));
    assert.deepEqual(typesOf(longer), ["overload"]);
  },
);

Deno.test("capacity: a value that is merely queued is not lost, but a dropped one is", async () => {
  const sendsOnce = (node: Node): void => {
    const values: unknown[] = [];
    node.on(news, ({ value }) => {
      values.push(value);
      return { type: "news_ok" };
    });
    node.on(filler, () => {});
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages: values }),
      broadcast({ message }) {
        values.push(message);
        for (const peer of node.peers) {
          node.rpc(peer, news({ value: message as number }), { timeout: 9000 })
            .then(() => true, () => false);
        }
        return { type: "broadcast_ok" };
      },
    });
    node.onInit(() => {
      if (node.id === "n0") node.after(9000, () => occupy(node, "n1", 4));
    });
  };
  const flags = "--converges-within 1 --concurrency 8n";
  const queued = await simulate(runOf(flags, []), sendsOnce);
  assert.deepEqual([queued.valid, typesOf(queued)], [true, []]);
  const dropped = await simulate(runOf(flags), sendsOnce);
  assert.deepEqual([dropped.valid, typesOf(dropped)[0]], [false, "lost"]);
});

const SHORT = "--node-count 1 --concurrency 4 --time-limit 3 --rate 30";

/** Gives a node so much work near the end of a short run that the run is stopped. */
const swamped = (program: Program): Program => (node) => {
  program(node);
  node.on(filler, () => {});
  node.onInit(() => void node.after(2900, () => occupy(node, node.id, 100)));
};

/**
 * Returns a Kafka node whose first commit takes effect but is not acknowledged.
 * The messages of that poll count as unpolled, and later clients start after them.
 *
 * @param hidden an offset that no poll returns
 */
const kafkaLog = (hidden?: number): Program => (node) => {
  const logs = new Map<string, unknown[]>();
  const committed: Record<string, number> = {};
  node.serve("kafka", {
    send: ({ key, msg }) => ({
      type: "send_ok",
      offset: logs.getOrInsert(key, []).push(msg) - 1,
    }),
    poll: ({ offsets }) => ({
      type: "poll_ok",
      msgs: Object.fromEntries(
        Object.entries(offsets).map(([key, from]) => [
          key,
          [...logs.get(key)?.entries() ?? []]
            .filter(([offset]) => offset >= from && offset !== hidden),
        ]),
      ),
    }),
    commit_offsets({ offsets }) {
      const isFirst = Object.keys(committed).length === 0;
      for (const [key, offset] of Object.entries(offsets)) {
        committed[key] = Math.max(offset, committed[key] ?? 0);
      }
      if (isFirst) throw new RpcError(ErrorCode.crash, "unknown outcome");
      return { type: "commit_offsets_ok" };
    },
    list_committed_offsets: ({ keys }) => ({
      type: "list_committed_offsets_ok",
      offsets: Object.fromEntries(
        Object.entries(committed).filter(([key]) => keys.includes(key)),
      ),
    }),
  });
};

Deno.test("capacity: a message is not lost if the final polls never ran, but a gap is still wrong", async () => {
  const run = runOf(
    `${SHORT} -w kafka --key-count 1 --request-mix probing`,
    [],
  );
  assert.equal((await simulate(run, kafkaLog())).valid, true);
  const correct = await simulate(run, swamped(kafkaLog()));
  assert.deepEqual(
    [correct.valid, typesOf(correct)],
    ["unknown", ["too-much-load"]],
  );
  assert.ok(typesOf(await simulate(run, kafkaLog(5))).includes("lost-write"));
  const gap = await simulate(run, swamped(kafkaLog(5)));
  assert.equal(gap.valid, false);
  assert.match(typesOf(gap)[0], /poll-skip/);
});

/** Returns a register store whose writes become visible after a delay, in ms. */
const slowStore = (delay: number): Program => (node) => {
  const values = new Map<unknown, unknown>();
  node.serve("txn-rw-register", {
    txn({ txn: [[f, key, value]] }) {
      if (f === "w") node.after(delay, () => void values.set(key, value));
      const result = f === "w" ? value : values.get(key) ?? null;
      return { type: "txn_ok", txn: [[f, key, result] as const] };
    },
  });
};

Deno.test("capacity: a slow store is not called empty if the final reads never ran", async () => {
  const run = runOf(
    `${SHORT} -w txn-rw-register --consistency-models read-committed ` +
      "--key-count 1 --max-writes-per-key 1000 --max-txn-length 1 --rate 80 " +
      "--capacity 200 --check-convergence",
    [],
  );
  assert.equal((await simulate(run, slowStore(4000))).valid, true);
  const stopped = await simulate(run, swamped(slowStore(4000)));
  assert.deepEqual(typesOf(stopped), ["too-much-load"]);
  const empty = await simulate(run, slowStore(1e6));
  assert.ok(typesOf(empty).includes("nothing-stored"));
});

Deno.test(
  "capacity: a stored run keeps its verdict, which its history cannot show",
  needs("slow"),
  async () => {
    for (const flags of ["", TOO_MUCH]) {
      const options = runOf(flags);
      const result = await simulate(options, resender({}));
      for (const hasOtherChecks of [false, true]) {
        const again = reevaluateRun(
          { options, result },
          result.history,
          { valid: true },
          { hasOtherChecks },
        );
        assert.equal(again.valid, result.valid);
        assert.deepEqual(kindsOf(again), typesOf(result));
        assert.deepEqual(
          again.findings.map(({ type }) => type),
          typesOf(result),
        );
      }
    }
  },
);

Deno.test("capacity: a replay keeps the flag, which must be positive", () => {
  const words = FLAGS.split(" ");
  assert.equal(parseRun(wordsFor(parseRun(words))).capacity, 100);
  for (const value of ["0", "-5", "many"]) {
    assert.throws(
      () => parseRun([...words.slice(0, -2), `--capacity=${value}`]),
      /--capacity/,
    );
  }
});
