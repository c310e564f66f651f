import assert from "node:assert/strict";
import { QueueWait } from "@glomers/maelstrom/queue-wait";

/** Creates an estimator that has seen one call to a service, ending at time 0. */
function afterRoundTrip(ms: number) {
  const clock = { now: -ms };
  const queue = new QueueWait(() => clock.now, () => false);
  queue.calledService();
  clock.now = 0;
  queue.fromService(-ms);
  return { clock, queue };
}

Deno.test("queue wait: the requests behind a slow message may have waited for the whole gap", () => {
  const { clock, queue } = afterRoundTrip(2000);
  clock.now = 3000;
  queue.fromServer();
  assert.equal(queue.fromClient("c1"), 3000);
  queue.fromServer();
  assert.equal(queue.fromClient("c2"), 3000);
  assert.equal(queue.fromClient("c1"), 0, "the client's next request");
  clock.now = 3100;
  assert.equal(queue.fromClient("c3"), 0, "a request after the burst");
});

Deno.test("queue wait: a request that ends a gap was not blocked", () => {
  const { clock, queue } = afterRoundTrip(1000);
  clock.now = 10_000;
  assert.equal(queue.fromClient("c1"), 0);
  queue.fromServer();
  assert.equal(queue.fromClient("c2"), 0);
});

Deno.test("queue wait: a reply blocks nothing before its request was sent", () => {
  const { clock, queue } = afterRoundTrip(1000);
  clock.now = 10_000;
  queue.fromService(9500);
  assert.equal(queue.fromClient("c1"), 500);
});

Deno.test("queue wait: an idle period on a fast network is not a wait", () => {
  const { clock, queue } = afterRoundTrip(2);
  clock.now = 10_000;
  queue.fromServer();
  assert.ok(queue.fromClient("c1") < 100);
});

Deno.test("queue wait: a final read is not charged for the quiet before it", () => {
  const { clock, queue } = afterRoundTrip(3000);
  queue.fromClient("c1");
  clock.now = 10_300;
  queue.fromServer();
  assert.equal(queue.fromClient("c2"), 0);
});
