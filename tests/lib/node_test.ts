import assert from "node:assert/strict";
import {
  ErrorCode,
  integer,
  isCode,
  message,
  type Node,
  optional,
  parseMessage,
  RpcError,
  string,
} from "@glomers/maelstrom";
import { continuations, harness, INIT } from "../support/harness.ts";

const ping = message("ping", {}, {
  x: optional(integer),
  text: optional(string),
});

Deno.test("lib: each kind of failed request gets the protocol's error code", async () => {
  const { node, sent, receive } = harness({ init: false });
  node.on(message("throw", { x: integer }), () => assert.fail("a bug"));
  node.on(
    message("abort", {}),
    () => Promise.reject(new RpcError(ErrorCode.abort, "no")),
  );
  const init = { type: "init", node_id: "n0", node_ids: ["n0", "n1"] };
  for (
    const [body, code] of [
      [{ type: "abort" }, 11],
      [{ ...init, node_id: "n9" }, 12],
      [init, undefined],
      [init, 22],
      [{ type: "unknown" }, 10],
      [{ type: "throw" }, 12],
      [{ type: "throw", x: 1 }, 13],
      [{ type: "abort" }, 14],
    ] as const
  ) {
    receive("c1", { ...body, msg_id: 0 });
    await node.settled();
    const replies = sent.splice(0).map((
      { src, body },
    ) => [src, body.in_reply_to, body.code]);
    assert.deepEqual(replies, [["n0", 0, code]]);
  }
  assert.deepEqual(node.peers, ["n1"]);
  receive("n1", { type: "unknown" });
  receive("n1", { type: "unknown", msg_id: 1, in_reply_to: 0 });
  assert.deepEqual(sent, [], "Only requests are answered.");
});

Deno.test("lib: an error is definite only if the operation cannot have happened", () => {
  const isDefinite = (code: number): boolean => new RpcError(code, "").definite;
  assert.ok([1, 10, 11, 12, 14, 20, 21, 22, 30].every(isDefinite));
  assert.ok(![0, 13, 1000].some(isDefinite));
});

Deno.test("lib: a periodic task survives its exceptions and runs until it is canceled", () => {
  const { node, fire, waits } = harness({ chance: 0 });
  const timer = node.every(100, () => assert.fail("a bug"));
  fire();
  fire();
  timer.cancel();
  fire();
  assert.deepEqual(waits, [75, 75, 75]);
});

Deno.test("lib: the interval of a periodic task is at most 25% longer than requested", () => {
  const { node, waits } = harness({ chance: 1 });
  node.every(100, () => {});
  assert.deepEqual(waits, [125]);
});

Deno.test("lib: pick can return the first and the last item", () => {
  assert.equal(harness({ chance: 0.3 }).node.pick([1, 2, 3]), 1);
  assert.equal(harness({ chance: 0.99 }).node.pick([1, 2, 3]), 3);
});

Deno.test("lib: a request to a service is retried after a temporary or indefinite error", async () => {
  for (const code of [ErrorCode.temporarilyUnavailable, ErrorCode.crash]) {
    const { node, sent, fire, receive } = harness();
    const timestamp = node.timestamp();
    receive("lin-tso", {
      type: "error",
      code,
      in_reply_to: sent[0].body.msg_id,
    });
    await node.settled();
    fire();
    receive("lin-tso", {
      type: "ts_ok",
      ts: 5,
      in_reply_to: sent[1].body.msg_id,
    });
    assert.equal(await timestamp, 5);
  }
});

Deno.test("lib: readOr does not mistake a timeout for a missing key", async () => {
  const { node, fire } = harness();
  const value = node.linKv.readOr("k", 0);
  fire();
  await assert.rejects(value, { code: ErrorCode.timeout });
});

Deno.test("lib: client requests are held until the node is ready, but peer requests are not", async () => {
  const { node, sent, receive, clock } = harness();
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  const ready = Promise.withResolvers<void>();
  const more = Promise.withResolvers<void>();
  node.holdRequests(ready.promise);
  node.holdRequests(more.promise);
  const echo = (src: string, echo: unknown) =>
    receive(src, { type: "echo", msg_id: 1, echo });
  const takeReplies = () =>
    sent.splice(0).map(({ body }) => body.echo ?? body.code);
  echo("c1", "too old");
  clock.now = 3000;
  echo("c1", 1);
  echo("n1", "peer");
  echo("c2", 2);
  receive("c3", { type: "init", msg_id: 1 });
  assert.deepEqual(takeReplies(), ["peer", ErrorCode.malformedRequest]);
  ready.resolve();
  await node.sleep(0, AbortSignal.abort()).catch(() => {});
  assert.deepEqual(takeReplies(), []);
  clock.now = 5000;
  more.resolve();
  await node.settled();
  assert.deepEqual(takeReplies(), [1, 2]);
  echo("c1", 3);
  assert.deepEqual(takeReplies(), [3]);
});

Deno.test("lib: a client that has timed out gets no reply, not even an error", async () => {
  const { node, sent, receive, clock } = harness();
  const work: PromiseWithResolvers<void>[] = [];
  const answer = async () => {
    const pending = Promise.withResolvers<void>();
    work.push(pending);
    await pending.promise;
    return { type: "slow_ok" } as const;
  };
  node.on(message("slow", {}, {}), answer);
  const ready = Promise.withResolvers<void>();
  node.holdRequests(ready.promise);
  receive("c1", { type: "slow", msg_id: 1 });
  clock.now = 1000;
  ready.resolve();
  await node.sleep(0, AbortSignal.abort()).catch(() => {});
  receive("c1", { type: "slow", msg_id: 2 });
  receive("n1", { type: "slow", msg_id: 3 });
  receive("c1", { type: "slow", msg_id: 4 });
  receive("c1", { type: "slow", msg_id: 5 });
  const [held, inTime, peers, failing, failsLate] = work;
  assert.equal(work.length, 5);
  clock.now = 4600;
  const takeReplies = async () => {
    await node.sleep(0, AbortSignal.abort()).catch(() => {});
    return sent.splice(0).map(({ body }) => body.in_reply_to);
  };
  held.resolve(); // This request is 4.6 s old, including the time it was held.
  inTime.resolve();
  failing.reject(new Error("in time"));
  assert.deepEqual((await takeReplies()).sort(), [2, 4]);
  clock.now = 60_000;
  failsLate.reject(new Error("late"));
  peers.resolve();
  assert.deepEqual(await takeReplies(), [3]);
});

Deno.test("lib: a node that never becomes ready rejects requests when its queue is full", async () => {
  const { node, sent, receive } = harness();
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  node.holdRequests(Promise.reject(new Error("broken")));
  await node.settled();
  for (let i = 0; i <= 10_000; i++) {
    receive("c1", { type: "echo", msg_id: i, echo: i });
  }
  assert.deepEqual(
    sent.map(({ body }) => [body.in_reply_to, body.code]),
    [[10_000, ErrorCode.temporarilyUnavailable]],
  );
});

Deno.test("lib: requests that come before init_ok are handled after it", async () => {
  const { node, sent, fire, receive } = harness({ init: false });
  let isReady = false;
  node.onInit(async () => {
    await node.sleep(100);
    isReady = true;
  });
  node.serve("echo", { echo: () => ({ type: "echo_ok", echo: isReady }) });
  node.receive(parseMessage(INIT));
  receive("c1", { type: "echo", msg_id: 2, echo: 1 });
  assert.deepEqual(sent, []);
  fire();
  await node.settled();
  const replies = sent.map(({ body: { type, echo } }) => [type, echo]);
  assert.deepEqual(replies.sort(), [["echo_ok", true], ["init_ok", undefined]]);
});

Deno.test("lib: a node whose onInit hook throws or rejects serves no client", async () => {
  const fail = () => assert.fail("no state");
  for (const hook of [fail, () => Promise.resolve().then(fail)]) {
    const { node, sent, receive } = harness({ init: false });
    node.onInit(hook);
    node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
    node.receive(parseMessage(INIT));
    await node.settled();
    receive("c1", { type: "echo", msg_id: 2, echo: 1 });
    assert.deepEqual(
      sent.map(({ dest, body }) => [dest, body.code]),
      [["c0", ErrorCode.crash]],
    );
  }
});

Deno.test("lib: a late reply lengthens the next timeout for that peer", async () => {
  const { node, sent, fire, receive, clock, waits } = harness();
  const first = node.rpc("n1", ping());
  first.catch(() => {});
  fire();
  await assert.rejects(first);
  const silent = node.rpc("n1", ping());
  silent.catch(() => {});
  clock.now = 1200;
  receive("n1", { type: "ping_ok", in_reply_to: sent[0].body.msg_id });
  const slow = node.rpc("n1", ping());
  const other = node.rpc("n2", ping());
  assert.deepEqual(waits, [1000, 1000, 3600, 1000]);
  clock.now = 1210;
  receive("n1", { type: "ping_ok", in_reply_to: sent[2].body.msg_id });
  receive("n2", { type: "ping_ok", in_reply_to: sent[3].body.msg_id });
  await Promise.all([slow, other]);
  node.rpc("n1", ping()).catch(() => {});
  assert.equal(waits.at(-1), 1000, "the network is fast again");
});

Deno.test("lib: a reply to an earlier incarnation is ignored", async () => {
  const dead = harness({ chance: 0.1 });
  dead.node.rpc("n1", ping()).catch(() => {});
  const living = harness({ chance: 0.2 });
  const result = living.node.rpc("n1", ping());
  const reply = (of: typeof dead, text: string) =>
    living.receive("n1", {
      type: "ping_ok",
      in_reply_to: of.sent[0].body.msg_id,
      text,
    });
  reply(dead, "old");
  reply(living, "new");
  assert.equal((await result).text, "new");
});

Deno.test("lib: an rpc resolves with the first reply and cancels its timer", async () => {
  const { node, sent, timers, receive } = harness();
  const reply = node.rpc("n1", ping());
  const in_reply_to = sent[0].body.msg_id;
  receive("n1", { type: "ping_ok", in_reply_to, x: 1 });
  receive("n1", { type: "ping_ok", in_reply_to, x: 2 }); // a duplicate
  assert.equal((await reply).x, 1);
  assert.equal(timers.size, 0);
});

Deno.test("lib: an rpc rejects with the error's code, a timeout, or an abort", async () => {
  const { node, sent, fire, receive } = harness();
  const refused = node.rpc("n1", ping());
  const in_reply_to = sent[0].body.msg_id;
  receive("n1", { type: "error", in_reply_to, code: 22, text: "no" });
  await assert.rejects(
    refused,
    (error) => error instanceof RpcError && error.code === 22 && error.definite,
  );

  const late = node.rpc("n1", ping());
  fire();
  await assert.rejects(
    late,
    (error) =>
      error instanceof RpcError && error.code === ErrorCode.timeout &&
      !error.definite,
  );

  const abort = new AbortController();
  const called = node.rpc("n1", ping(), { signal: abort.signal });
  abort.abort(new Error("enough"));
  await assert.rejects(called, /enough/);
});

Deno.test("lib: retry continues after timeouts and stops at a definite error", async () => {
  const { node, sent, fire, receive } = harness();
  const reply = node.retry("n1", ping());
  const settled = reply.catch((error) => error);
  for (let i = 0; i < 3; i++) {
    fire(); // the timeout
    await Promise.resolve().then(() => {}).then(() => {});
    fire(); // the pause
    await Promise.resolve().then(() => {}).then(() => {});
  }
  assert.ok(sent.length >= 3, `${sent.length} attempts`);
  const in_reply_to = sent.at(-1)?.body.msg_id;
  receive("n1", { type: "error", in_reply_to, code: 14, text: "stop" });
  assert.ok(isCode(await settled, 14));
});

Deno.test("lib: the delay of retry doubles up to its maximum, with jitter, until it is aborted", async () => {
  const { node, fire, waits } = harness({ chance: 0.25 });
  const abort = new AbortController();
  const options = {
    timeout: 1,
    minDelay: 40,
    maxDelay: 100,
    signal: abort.signal,
  };
  const reply = node.retry("n1", ping(), options);
  for (let i = 0; i < 5; i++) {
    fire();
    await continuations();
  }
  assert.deepEqual(waits, [1, 30, 1, 60, 1, 75]);
  abort.abort(new RangeError());
  await assert.rejects(reply, RangeError);
});

Deno.test("lib: a signal ends a call or a sleep, which leaves no timer or listener behind", async () => {
  const { node, fire, timers } = harness();
  for (
    const wait of [
      (signal: AbortSignal) => node.rpc("n1", ping(), { signal }),
      (signal: AbortSignal) => node.sleep(1, signal),
    ]
  ) {
    const abort = new AbortController();
    const waiting = wait(abort.signal);
    abort.abort(new RangeError());
    await assert.rejects(waiting, RangeError);
    await assert.rejects(wait(abort.signal), RangeError);
    assert.equal(timers.size, 0);

    const { signal } = new AbortController();
    const removed: string[] = [];
    signal.removeEventListener = (type: string) => removed.push(type);
    const finished = Promise.allSettled([wait(signal)]);
    fire();
    await finished;
    assert.deepEqual(removed, ["abort"]);
  }
});

Deno.test("lib: a failed call says what went wrong, even if the reply is incomplete", async () => {
  const { node, sent, receive, fire } = harness();
  for (
    const [reply, code, message] of [
      [{ type: "error", code: 22, text: "differs" }, 22, "differs"],
      [{ type: "error", code: "22", text: 1 }, 13, ""],
      [{ type: "ping_ok", x: "one" }, 13, /n1.*ping.*x: integer/],
      [undefined, 0, /n1.*ping.*1000 ms/],
    ] as const
  ) {
    const result = node.rpc("n1", ping());
    if (reply) {
      receive("n1", { ...reply, in_reply_to: sent.at(-1)?.body.msg_id });
    } else fire();
    await assert.rejects(result, { code, message });
  }
});

Deno.test("lib: a request that declares no reply accepts any, and a plain object may have a field named body", async () => {
  const { node, sent, receive } = harness();
  const undeclared = message("ask", {})() as never;
  for (const request of [undeclared, { type: "ask", body: {} }]) {
    const reply = node.rpc("n1", request);
    const { type, msg_id } = sent.pop()!.body;
    receive("n1", { type: "other", in_reply_to: msg_id });
    assert.deepEqual([type, (await reply).type], ["ask", "other"]);
  }
});

Deno.test("lib: a late reply counts only once, and only if its call is recent", () => {
  const { node, sent, fire, receive, clock, waits } = harness();
  const call = () => void node.rpc("n1", ping()).catch(() => {});
  function timeoutAfterReplyTo(index: number): number | undefined {
    receive("n1", { type: "ping_ok", in_reply_to: sent[index].body.msg_id });
    call();
    return waits.at(-1);
  }
  for (let i = 0; i < 1500; i++) call();
  fire();
  clock.now = 1100;
  assert.deepEqual([0, 1499].map(timeoutAfterReplyTo), [1000, 3300]);
  clock.now = 60_000;
  assert.deepEqual([1499, 1498].map(timeoutAfterReplyTo), [3300, 4000]);
});

Deno.test("lib: a node warns once about a service that never answers, but not about a peer", () => {
  const warnings: string[] = [];
  const warn = (text: string): unknown =>
    warnings.push(`${clock.now}: ${text}`);
  const { node, sent, receive, clock } = harness({ runtime: { warn } });
  for (; clock.now < 10_000; clock.now += 1000) {
    for (const dest of ["n1", "lin-kv", "seq-kv"]) node.rpc(dest, ping());
    receive("seq-kv", {
      type: "ping_ok",
      in_reply_to: sent.at(-1)?.body.msg_id,
    });
  }
  assert.equal(warnings.length, 1);
  assert.match(warnings[0], /^3000: lin-kv.* 3 s/);
});

Deno.test("lib: the service clients follow the Maelstrom protocol", async () => {
  const { node, sent, receive } = harness();
  const answer = (body: Record<string, unknown>) => {
    const { dest, body: { msg_id } } = sent.at(-1) ?? assert.fail("none sent");
    receive(dest, { type: "ok", in_reply_to: msg_id, ...body });
  };
  const read = node.seqKv.readOr("k", 0);
  answer({ type: "error", code: 20, text: "" });
  assert.equal(await read, 0);

  const cas = node.linKv.cas("k", 1, 2, { create: true });
  assert.equal(sent.at(-1)?.dest, "lin-kv");
  assert.equal(sent.at(-1)?.body.create_if_not_exists, true);
  answer({ type: "cas_ok" });
  await cas;

  const ts = node.timestamp();
  answer({ type: "ts_ok", ts: 5 });
  assert.equal(await ts, 5);
});

/** Returns the types of the replies to a request whose work takes 8 s. */
async function repliesAfterSlowWork(
  type: string,
  program: (node: Node, work: () => Promise<void>) => void,
  outcome: "resolve" | "reject",
): Promise<string[]> {
  const { node, sent, receive, clock } = harness();
  const work = Promise.withResolvers<void>();
  program(node, () => work.promise);
  receive("c1", { type, msg_id: 1 });
  clock.now = 8000;
  work[outcome]();
  await new Promise((resolve) => setTimeout(resolve));
  return sent.map(({ body }) => body.type);
}

for (const type of ["setup", "teardown"]) {
  Deno.test(`lib: a slow ${type} gets its reply or error, but only for an external server`, async () => {
    const external = (node: Node, work: () => Promise<void>): void =>
      node.external({ setup: work, teardown: work });
    const ordinary = (node: Node, work: () => Promise<void>): void => {
      node.on(message(type, {}), work);
    };
    assert.deepEqual(await repliesAfterSlowWork(type, external, "resolve"), [
      `${type}_ok`,
    ]);
    assert.deepEqual(await repliesAfterSlowWork(type, external, "reject"), [
      "error",
    ]);
    assert.deepEqual(await repliesAfterSlowWork(type, ordinary, "reject"), []);
  });
}
