import assert from "node:assert/strict";
import {
  type Body,
  ErrorCode,
  integer,
  isCode,
  type KV,
  message,
  type Node,
} from "@glomers/maelstrom";
import { Cluster } from "../support/cluster.ts";

/**
 * Creates a node that handles an `ask` message by calling `ask` and replying
 * with its result or error.
 */
function asking(ask: (node: Node) => Promise<unknown>) {
  return (node: Node) => {
    node.on(message("ask", {}, {}), () => {
      return ask(node).then(
        (value) => ({ type: "ask_ok" as const, value }),
        (error) => ({
          type: "ask_ok" as const,
          error: `${error}`,
          code: error.code,
        }),
      );
    });
  };
}

interface Answer extends Body {
  readonly took: number;
}

/** Runs `ask` on a node and returns its result with the elapsed time in ms. */
async function runOnNode(
  ask: (node: Node) => Promise<unknown>,
  configure: (cluster: Cluster) => void = () => {},
  latency = 10,
): Promise<Answer> {
  const cluster = new Cluster(asking(ask), { nodes: 1, latency });
  await cluster.ready();
  const write = { type: "write", key: "n", value: 7 };
  await cluster.submit("lin-kv", write).first();
  configure(cluster);
  const start = cluster.now();
  const reply = await cluster.submit("n0", { type: "ask" }).first();
  assert.ok(reply, "no answer in 5 s");
  return { ...reply, took: cluster.now() - start };
}

/** Drops the first `count` replies from lin-kv. */
const dropReplies = (count: number) => (cluster: Cluster) => {
  cluster.isLost = (src) => src === "lin-kv" && count-- > 0;
};
const retry = { retry: true };

Deno.test("kv: without retry, a lost reply causes a timeout", async () => {
  const { code } = await runOnNode(
    ({ linKv }) => linKv.read("n"),
    dropReplies(1),
  );
  assert.equal(code, ErrorCode.timeout);
});

Deno.test("kv: with retry, a request is resent after the usual reply time", async () => {
  const answer = await runOnNode(
    ({ linKv }) => linKv.read("n", integer, retry),
    dropReplies(1),
  );
  assert.equal(answer.value, 7);
  assert.ok(answer.took <= 130, `${answer.took} ms`);
});

Deno.test("kv: the retry delay adapts gradually to the measured reply time", async () => {
  let before = 0, after = 0;
  await runOnNode(async ({ linKv }) => {
    before = linKv.usualDelay;
    for (let i = 0; i < 40; i++) await linKv.read("n", integer, retry);
    after = linKv.usualDelay;
  });
  assert.ok(before === 100 && after > 60 && after < 62, `${before}, ${after}`);
});

Deno.test("kv: requests to a slow service are resent, and the first reply is used", async () => {
  const cluster = new Cluster(
    asking(({ linKv }) => linKv.read("n", integer, retry)),
    {
      nodes: 1,
      latency: 500,
    },
  );
  await cluster.ready();
  await cluster.submit("lin-kv", { type: "write", key: "n", value: 7 })
    .first();
  const before = cluster.sent.length;
  const start = cluster.now();
  const reply = await cluster.submit("n0", { type: "ask" }).first();
  assert.equal(reply?.value, 7);
  assert.equal(cluster.now() - start, 1000);
  assert.ok(
    cluster.sent.length - before <= 20,
    `${cluster.sent.length - before}`,
  );
});

Deno.test("kv: a dead service costs 35 requests in 10 s, then one a second", async () => {
  const sent: number[] = [];
  const cluster = new Cluster(
    asking(({ linKv }) => linKv.read("n", integer, retry)),
    {
      nodes: 1,
    },
  );
  cluster.isLost = (_src, dest) => {
    if (dest === "lin-kv") sent.push(cluster.now());
    return true;
  };
  await cluster.ready();
  cluster.submit("n0", { type: "ask" });
  await cluster.pass(10_000);
  assert.ok(sent.length <= 35, `${sent.length}`);
  const before = sent.length;
  await cluster.pass(100_000);
  const rest = sent.length - before;
  assert.ok(rest >= 95 && rest <= 105, `${rest}`);
});

Deno.test("kv: an abort signal stops retries to an unresponsive service", async () => {
  const answer = await runOnNode((node) => {
    const controller = new AbortController();
    node.after(300, () => controller.abort(new Error("enough")));
    const { signal } = controller;
    return node.linKv.read("n", integer, { retry: true, signal });
  }, dropReplies(Infinity));
  assert.match(`${answer.error}`, /enough/);
  assert.equal(answer.took, 300);
});

const missing: readonly [string, number, (kv: KV) => Promise<unknown>][] = [
  ["no such key", 20, (kv) => kv.read("none", integer, retry)],
  ["value mismatch", 22, (kv) => kv.cas("n", 1, 2, retry)],
  ["cas on a missing key", 20, (kv) => kv.cas("none", 1, 2, retry)],
];
for (const [name, code, ask] of missing) {
  Deno.test(`kv: retry ends with a definite error: ${name}`, async () => {
    const answer = await runOnNode(({ linKv }) => ask(linKv));
    assert.equal(answer.code, code, `${answer.error}`);
    assert.equal(answer.took, 20);
  });
}

Deno.test("kv: a retried compare-and-set fails if its first attempt took effect", async () => {
  const { code } = await runOnNode(
    ({ linKv }) => linKv.cas("n", 7, 8, retry),
    dropReplies(1),
  );
  assert.equal(code, ErrorCode.preconditionFailed);
});

Deno.test("kv: update never retries an indeterminate compare-and-set", async () => {
  const answer = await runOnNode(async ({ linKv }) => {
    const options: { retry: boolean; timeout: number } = {
      retry: true,
      timeout: 500,
    };
    const update = linKv.update("n", (n) => n + 1, 0, integer, options);
    const error = await update.catch((error) => error);
    assert.ok(isCode(error, ErrorCode.timeout), `${error}`);
    return linKv.read("n");
  }, (cluster) => {
    let replies = 0;
    cluster.isLost = (src) => src === "lin-kv" && ++replies === 2;
  });
  assert.equal(answer.value, 8, `${answer.error}`);
});

Deno.test("kv: readOr returns a default of any type for a missing key", async () => {
  const answer = await runOnNode(async ({ linKv }) => {
    const none: number | undefined = await linKv.readOr(
      "none",
      undefined,
      integer,
      retry,
    );
    return [none === undefined, await linKv.readOr("n", 0, integer)];
  });
  assert.deepEqual(answer.value, [true, 7]);
});

Deno.test("lib: timestamp requests are retried until a reply arrives", async () => {
  const answer = await runOnNode(async (node) => {
    const stamps = [];
    for (let i = 0; i < 3; i++) stamps.push(await node.timestamp());
    return stamps;
  }, (cluster) => {
    let left = 2;
    cluster.isLost = (src) => src === "lin-tso" && left-- > 0;
  });
  const [a, b, c] = answer.value as number[];
  assert.ok(a < b && b < c, `${answer.value}`);
});

Deno.test("kv: the error for a value of the wrong shape names the key and the value", async () => {
  const write = (node: Node) => node.linKv.write("sum", { n: [2n ** 60n] });
  const errors = new Set<unknown>();
  for (const options of [{}, retry]) {
    const read = await runOnNode(async (node) => {
      await write(node);
      return node.linKv.read("sum", integer, options);
    });
    errors.add(read.error);
    const readOr = await runOnNode(async (node) => {
      await write(node);
      return node.linKv.readOr("sum", 0, integer, options);
    });
    errors.add(readOr.error);
  }
  const [error, ...others] = errors;
  assert.deepEqual(others, []);
  for (const fact of ["TypeError", "sum", '{"n":[1152921504606846976]}']) {
    assert.ok(`${error}`.includes(fact), fact);
  }
});
