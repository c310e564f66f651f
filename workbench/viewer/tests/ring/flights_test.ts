import assert from "node:assert/strict";
import { Flights, medianLatency } from "../../ring/flights.ts";
import { Queues } from "../../ring/queues.ts";
import { type Messages } from "@glomers/analysis";
import { type MessageRow, messagesOf } from "@glomers/test-support/runs";

const between = { from: "n0", to: "n1" };

const messagesFrom = (...rows: Partial<MessageRow>[]) =>
  messagesOf(rows.map((row) => ({ ...between, sent: 0, ...row })));

/** Describes each visible message by its progress in percent, or as lost. */
const seen = (messages: Messages, time: number, linger = 0) =>
  Flights.of(messages).at(time, linger).map(({ message, share, isLost }) =>
    `${message} ${isLost ? "lost" : Math.round(100 * share)}`
  );

Deno.test("flights: a message is in flight from when it is sent until it arrives", () => {
  const messages = messagesFrom({ sent: 100, ended: 200 });
  assert.deepEqual(
    [99, 100, 125, 199, 200].map((time) => seen(messages, time)),
    [[], ["0 0"], ["0 25"], ["0 99"], []],
  );
});

Deno.test("flights: all messages in flight are found, regardless of their arrival order", () => {
  const rows = Array.from({ length: 5000 }, (_, i) => ({
    sent: i,
    ended: i + 10 + (i * 7919) % 500,
  }));
  const flights = Flights.of(messagesFrom(...rows));
  for (const time of [0, 17, 255, 256, 2500.5, 4999, 5200, 9000]) {
    const expected = rows.flatMap(({ sent, ended }, i) =>
      sent <= time && time < ended ? [i] : []
    );
    assert.deepEqual(
      flights.at(time, 0).map(({ message }) => message),
      expected,
    );
  }
});

Deno.test("flights: a message with zero latency stays visible briefly", () => {
  const messages = messagesFrom({ sent: 100, ended: 100 });
  assert.deepEqual(seen(messages, 105), []);
  assert.deepEqual(seen(messages, 105, 10), ["0 50"]);
  assert.deepEqual(seen(messages, 110, 10), []);
});

Deno.test("flights: a lost message stays visible briefly at the point where it was lost", () => {
  const messages = messagesFrom(
    { sent: 0, ended: 0, fate: "lost" },
    { sent: 0, ended: 100, fate: "cut off" },
    { sent: 0, ended: 50, fate: "dropped by hand" },
    { sent: 0, ended: 100 },
  );
  assert.deepEqual(seen(messages, 10, 10), ["0 lost", "1 10", "2 10", "3 10"]);
  assert.deepEqual(seen(messages, 50, 10), ["1 lost", "2 lost", "3 50"]);
  assert.deepEqual(seen(messages, 55, 10), ["2 lost", "3 55"]);
  const [dropped] = Flights.of(messages).at(55, 10)
    .filter(({ message }) => message === 2);
  assert.equal(dropped.share, 0.5);
});

Deno.test("flights: an unusually slow message waits in front of its receiver", () => {
  const messages = messagesFrom(
    { sent: 0, fate: "under way" },
    { sent: 0, ended: 900 },
    { sent: 0, ended: 900, fate: "undelivered" },
    { sent: 0, ended: 100 },
    { sent: 60, ended: 160 },
    { sent: 60, ended: 160 },
  );
  assert.deepEqual(seen(messages, 50), ["0 46", "1 46", "2 46", "3 50"]);
  assert.deepEqual(seen(messages, 500), ["0 92", "1 92", "2 92"]);
  assert.deepEqual(seen(messages, 5000), ["0 92"]);
});

Deno.test("flights: a duplicate has its own flight", () => {
  const messages = {
    ...messagesFrom({ sent: 0, ended: 10 }, { sent: 5, ended: 20 }),
    duplicates: [{ message: 0, at: 40 }],
  };
  assert.deepEqual(seen(messages, 8), ["0 80", "1 20", "0 20"]);
  assert.deepEqual(seen(messages, 30), ["0 75"]);
});

Deno.test("flights: a message leaves its link when it joins a queue, whatever happens to it there", () => {
  const messages: Messages = {
    ...messagesFrom(
      { ended: 900 },
      { ended: 950, fate: "undelivered" },
      { fate: "under way" },
    ),
    duplicates: [{ message: 0, at: 910 }],
    stays: [
      { message: 0, start: 20, end: 900 },
      { message: 1, start: 20, end: 950 },
      { message: 2, start: 20 },
      { message: 0, start: 40, end: 910 },
    ],
  };
  const queued = (time: number) =>
    Queues.of(messages).lengthsAt(time).get("n1");
  assert.equal(medianLatency(messages), 20);
  assert.deepEqual(seen(messages, 10), ["0 50", "1 50", "2 50", "0 25"]);
  assert.deepEqual(seen(messages, 20), ["0 50"]);
  assert.deepEqual(seen(messages, 40, 10), []);
  assert.deepEqual([10, 20, 40, 900, 950].map(queued), [undefined, 3, 4, 3, 1]);
});

Deno.test("flights: the typical latency is the median of messages delivered between servers", () => {
  const messages = messagesFrom(
    { sent: 0, ended: 10 },
    { sent: 0, ended: 30 },
    { sent: 0, ended: 20 },
    { sent: 0, ended: 900, fate: "lost" },
    ...Array(9).fill({ sent: 0, ended: 0, from: "c1" }),
  );
  assert.equal(medianLatency(messages), 20);
  assert.equal(medianLatency(undefined), 0);
});
