/** The reasons that stories give, held against all orders of the history. */
import assert from "node:assert/strict";
import { check } from "../../../checkers/mod.ts";
import { plain } from "../../../checkers/findings/sentence.ts";
import { type Story } from "../../../checkers/findings/stories.ts";
import { type Event, history, op } from "../../support/history.ts";
import { tries } from "../../support/tries.ts";

/** An operation on a register; each has a process of its own. */
interface Operation {
  readonly f: "write" | "read";
  readonly value: number;
  readonly begin: number;
  /** Infinite if nobody knows whether it happened. */
  readonly end: number;
}

const deedOf = (operations: readonly Operation[], id: number) =>
  `process ${id} ${operations[id].f === "write" ? "wrote" : "read"} ${
    operations[id].value
  }`;

function randomOperations(seed: number): Operation[] {
  let state = seed * 7919 + 1;
  const random = (n: number) => (state = (state * 48271) % 2147483647) % n;
  return Array.from({ length: 3 + random(4) }, (_, i) => {
    const f = random(2) === 0 ? "write" : "read";
    // No two events are at the same time.
    const begin = 10 * i + random(10) + i / 100;
    const isOpen = f === "write" && random(5) === 0;
    const end = isOpen ? Infinity : begin + 1 + random(25) + 0.001;
    return { f, value: random(3), begin, end };
  });
}

function eventsOf(operations: readonly Operation[]): Event[] {
  const events = operations.flatMap(({ f, value, begin, end }, process) => {
    const asked = f === "write" ? value : null;
    const type = end === Infinity ? "info" : "ok";
    const [invoke, complete] = op(process, f, asked, value, type);
    return [{ at: begin, event: invoke }, { at: end, event: complete }];
  });
  return events.sort((a, b) => a.at < b.at ? -1 : a.at > b.at ? 1 : 0)
    .map(({ event }) => event);
}

/**
 * Each order that real time allows fails at an operation that is shown; the
 * remarks say at which, and what the value was.
 */
function holdsInAllOrders(
  operations: readonly Operation[],
  shown: ReadonlySet<number>,
  remarks: readonly string[],
): void {
  const deed = (id: number) => deedOf(operations, id);
  const follow = (order: readonly number[], value: number | "nothing") => {
    const left = [...operations.keys()].filter((id) => !order.includes(id));
    const firstEnd = Math.min(...left.map((id) => operations[id].end));
    assert.notEqual(
      firstEnd,
      Infinity,
      "no order of what is shown is possible",
    );
    for (const id of left) {
      const it = operations[id];
      if (it.begin > firstEnd) continue;
      const next = [...order, id];
      if (it.f === "write") follow(next, it.value);
      else if (it.value === value || !shown.has(id)) follow(next, value);
      else {
        const first = next.find((one) =>
          remarks.some((text) => text.startsWith(`If ${deed(one)} first, `))
        );
        const when = first === id ? "then" : `when ${deed(id)}`;
        const text = first === undefined
          ? `The value was ${value} when ${deed(id)}.`
          : `If ${deed(first)} first, the value was ${value} ${when}.`;
        assert.ok(remarks.includes(text), text);
      }
    }
  };
  follow([], "nothing");
}

const storyOf = (operations: readonly Operation[]): Story | undefined =>
  check(history(...eventsOf(operations)), "register", { initial: null })
    .stories?.[0];

Deno.test("reasons: what the value was follows from all that came before", () => {
  let count = 0;
  for (let seed = 0; seed < tries(5000); seed++) {
    const operations = randomOperations(seed);
    const { remarks = [], steps = [] } = storyOf(operations) ?? {};
    if (remarks.length === 0) continue;
    count++;
    const texts = remarks.map(plain);
    assert.equal(new Set(texts).size, texts.length, `seed ${seed}`);
    const told = steps.map(({ text }) => plain(text));
    const shown = new Set(
      [...operations.keys()].filter((id) =>
        told.some((text) => text.startsWith(`Process ${id} `))
      ),
    );
    try {
      holdsInAllOrders(operations, shown, texts);
    } catch (cause) {
      const text = [`seed ${seed}`, ...told, ...texts].join("\n");
      throw new Error(text, { cause });
    }
  }
  assert.ok(count > tries(5000) / 10, `${count} reasons were given`);
});
