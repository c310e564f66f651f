/**
 * Mutants of `kafka.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";

export const kafkaBugs: readonly Bug[] = [
  {
    name: "kafka-offset-off-by-one",
    bug: "a send returns the offset of the next message",
    file: "kafka.ts",
    from: "push(message) - 1;",
    to: "push(message);",
    target: "kafka",
  },
  {
    name: "kafka-poll-skips",
    bug: "a poll starts after the requested offset",
    file: "kafka.ts",
    from: ".slice(from, from + POLL_SIZE);",
    to: ".slice(++from, from + POLL_SIZE);",
    target: "kafka",
  },
  {
    name: "kafka-no-dedup",
    bug: "a batch that was written twice is applied twice",
    file: "lib/blocks/state_machine.ts",
    from: "number <= (this.#applied.get(lane) ?? 0);",
    to: "number < 0 * (this.#applied.get(lane) ?? 0);",
    target: "kafka",
  },
  {
    name: "kafka-lost-race",
    bug: "a node treats a slot that another node wrote as its own",
    file: "lib/blocks/state_machine.ts",
    from: "if (isChosen) {",
    to: "{",
    target: "kafka",
  },
  {
    name: "kafka-ack-before-write",
    bug: "sends are acknowledged before their slot is written",
    file: "lib/blocks/replicated_log.ts",
    from: "const chosen = await this.#slots.claim(slot, [name, entry]);",
    to: "const chosen = [name, entry] as const;" +
      " this.#slots.claim(slot, [name, entry]);",
    target: "kafka",
  },
  {
    name: "kafka-gaps-skipped",
    bug: "a slot is applied before the previous slot is known",
    file: "lib/blocks/replicated_log.ts",
    from: "if (slot < this.#next) return;",
    to: "this.#next = slot;",
    target: "kafka",
  },
  {
    name: "kafka-local-commits",
    bug: "committed offsets stay on the node that received them",
    file: "kafka.ts",
    from: "const advanced = Object.entries(offsets)",
    to: "apply(offsets); const advanced = Object.entries(offsets)",
    target: "kafka",
  },
  {
    name: "kafka-no-commits",
    bug: "commits are acknowledged but not stored",
    file: "kafka.ts",
    from: "offset > (committed.get(key) ?? -1)",
    to: "key < offset",
    target: "kafka",
  },
  {
    name: "kafka-commit-not-awaited",
    bug: "commits are acknowledged before they are stored",
    file: "kafka.ts",
    from: "await machine.submit(Object.fromEntries(advanced))",
    to: "machine.submit(Object.fromEntries(advanced))",
    target: "kafka",
  },
  {
    name: "kafka-newest-page",
    bug: "a consumer that is more than a page behind receives the newest page",
    file: "kafka.ts",
    from: ".slice(from, from + POLL_SIZE);",
    to: ".slice(from).slice(-POLL_SIZE);",
    target: "kafka",
  },
  {
    name: "kafka-offset-left-out",
    bug: "polls never return the message at offset 300",
    file: "kafka.ts",
    from: "page.map((msg, i) => [from + i, msg])",
    to: "page.map((msg, i) => [from + i, msg])" +
      ".filter(([offset]) => offset !== 300)",
    target: "kafka",
  },
  {
    name: "kafka-segment-without-dedup",
    bug: "a restarted node forgets which batches its segments contain",
    file: "lib/blocks/state_machine.ts",
    from: "return [...lanes].map(",
    to: "return [...lanes].slice(0, 1).map(",
    target: "kafka",
  },
  {
    name: "kafka-segment-too-far",
    bug: "a restarted node skips the slot after each segment",
    file: "lib/blocks/replicated_log.ts",
    from: "this.#next += SEGMENT_SLOTS;",
    to: "this.#next += SEGMENT_SLOTS + 1;",
    target: "kafka",
  },
  {
    name: "kafka-segment-without-commits",
    bug: "a segment lacks the offsets that were committed in it",
    file: "lib/blocks/state_machine.ts",
    from: "[lane, n, i === 0 ? merged : []]",
    to: "[lane, n, i === 0 ? merged.filter(Array.isArray) : []]",
    target: "kafka",
  },
  {
    name: "kafka-segment-of-all",
    bug: "a segment repeats the contents of the previous segment",
    file: "lib/blocks/replicated_log.ts",
    from: "this.#unsaved.set(segment, []);",
    to: "this.#unsaved.set(segment, this.#unsaved.get(segment - 1) ?? []);",
    target: "kafka",
  },
  {
    name: "kafka-segment-unordered",
    bug: "a segment stores a key's messages out of order",
    file: "lib/blocks/state_machine.ts",
    from: "merge(slots.flat())",
    to: "merge(slots.flat().reverse())",
    target: "kafka",
  },
  {
    name: "kafka-incarnations-alike",
    bug: "a restarted node reuses its earlier batch numbers",
    file: "lib/blocks/state_machine.ts",
    from: "this.#number = timestamp * INCARNATION;",
    to: "this.#number = timestamp * 0;",
    target: "kafka",
  },
  {
    name: "kafka-late-batch-of-dead-life",
    bug: "a duplicate batch from an earlier incarnation is treated as new",
    file: "lib/blocks/state_machine.ts",
    from: "return number <= (this.#applied.get(lane) ?? 0);",
    to: "const last = this.#applied.get(lane) ?? 0; return number <= last && " +
      "Math.floor(number / INCARNATION) === Math.floor(last / INCARNATION);",
    target: "kafka",
  },
  {
    name: "kafka-lower-commits",
    bug:
      "a lower committed offset overwrites a higher offset that was committed concurrently",
    file: "kafka.ts",
    from: "Math.max(offset, committed.get(key) ?? 0)",
    to: "offset",
    target: "kafka",
  },
  {
    name: "kafka-old-message-ends-log",
    bug:
      "a restarted node mistakes an old slot that a peer reports for the end of the log",
    file: "lib/blocks/log_reader.ts",
    from: "Math.max(this.#nextEnd, this.log.lastWaiting());",
    to: "this.log.lastWaiting() || this.#nextEnd;",
    target: "kafka",
  },
  {
    name: "kafka-waits-for-owner",
    bug:
      "a node stops submitting batches after one request to the writing node times out",
    file: "lib/blocks/state_machine.ts",
    from: "this.#writers.timedOut(writer);",
    to: "this.#starting = new Promise(() => {});",
    target: "kafka",
  },
  {
    name: "lib-cas-writes",
    bug: "compare-and-set writes without comparing",
    file: "lib/rpc/kv.ts",
    from:
      "const request = cas({ key, from, to, create_if_not_exists: create });",
    to: "const request = write({ key, value: [from, create, to][2] });",
    target: "kafka",
  },
  {
    name: "lib-ids-reused",
    bug:
      "all requests use one of only two IDs, so replies reach the wrong caller",
    file: "lib/rpc/calls.ts",
    from: "const id = ++this.#lastMsgId;",
    to: "const id = ++this.#lastMsgId % 2;",
    target: "kafka",
    needsWatchdog: true,
  },
];
