/**
 * A run's shape: how much somebody lacks, over time. Back to nothing: it holds.
 *
 * @module
 */
import { bucketsOf, ratesOf } from "../plots/buckets.ts";
import { idsOf } from "../workloads/ids.ts";
import { readsOfSums } from "../workloads/counters.ts";
import { type RunDocument } from "../run/document.ts";
import { Recorded } from "../ring/recorded.ts";
import { joined, overlap, type Step, type Stretch } from "./step_function.ts";
import { missedWrites, unreadMessages } from "./unseen.ts";
import { ValuesNow } from "../ring/values_now.ts";

/** What the strip draws; it is the scrubber, and a run's signature in lists. */
export interface Shape {
  /** What is counted: `Numbers that somebody lacks`. */
  readonly caption: string;
  /** The same for narrow screens: `Numbers missing`. */
  readonly brief: string;
  /** Ascending. */
  readonly steps: readonly Step[];
  /** Absent: neither good nor bad, nobody could judge it. */
  readonly mood?: "good" | "bad";
  /** When links were cut, nodes killed. */
  readonly trouble: readonly Trouble[];
  readonly start: number;
  readonly end: number;
  /** Time in which nothing happens, which is folded away. */
  readonly fold?: Stretch;
}

export interface Trouble extends Stretch {
  /** Whether a hand did it. */
  readonly byHand: boolean;
}

type Counted = Pick<Shape, "caption" | "brief" | "steps">;

/** What is counted of each workload; of others it is requests a second. */
const counted: Readonly<Record<string, (run: RunDocument) => Counted>> = {
  "broadcast": valuesLacking,
  "g-set": valuesLacking,
  "set": valuesLacking,
  "set-full": valuesLacking,
  "g-counter": sumsLacking,
  "pn-counter": sumsLacking,
  "counter": sumsLacking,
  "unique-ids": idsTwice,
  "kafka": messagesUnread,
  "txn-list-append": writesUnseen,
  "txn-rw-register": writesUnseen,
  "list-append": writesUnseen,
  "rw-register": writesUnseen,
};

export function shapeOf(run: RunDocument): Shape {
  const { workload, valid, duration, faults } = run;
  const count = Object.hasOwn(counted, workload) ? counted[workload] : requests;
  return {
    ...count(run),
    mood: valid === true ? "good" : valid === false ? "bad" : undefined,
    trouble: faults.map(({ start, end = duration, byHand = false }) => ({
      start,
      end,
      byHand,
    })),
    start: 0,
    end: duration,
    fold: quietest(run),
  };
}

/** So many times as long as a message a value may take: it only travels. */
const TRAVELS = 2;

function valuesLacking(run: RunDocument): Counted {
  const grace = TRAVELS * Recorded.of(run).flight;
  const { spread, forgotten = [] } = ValuesNow.of(run) ?? {};
  const stretches = (spread?.values ?? []).flatMap((value, row): Stretch[] => {
    const { start, had, onlyRead, fate, missedBy } = value;
    if (fate === "refused") return [];
    if (fate === "lost" || fate === "missing") {
      // Who forgot it when killed had it until then.
      const since = value.lackedBy.map((node) =>
        forgotten[node]?.get(row)?.at(-1)?.start ?? start + grace
      );
      const from = since.length === 0 ? start + grace : Math.min(...since);
      return [{ start: from, end: Infinity }];
    }
    const told = had.filter((at, node) => at >= 0 && !onlyRead.has(node));
    const missed = missedBy === undefined
      ? start
      : run.operations[missedBy].start;
    const end = Math.max(missed, ...told);
    // Who was killed may lack it a second time.
    const again = forgotten.flatMap((gaps) => gaps.get(row) ?? []).filter((
      gap,
    ) => gap.start > end);
    return [{ start: start + grace, end }, ...joined(again)];
  });
  return {
    caption: "Numbers that somebody lacks",
    brief: "Numbers missing",
    steps: overlap(stretches),
  };
}

/** By how much the latest reads of all nodes were off, together. */
function sumsLacking(run: RunDocument): Counted {
  const latest = new Map<string, number>();
  const steps: Step[] = [[0, 0]];
  for (const { node, end, off } of readsOfSums(run)) {
    latest.set(node, Math.abs(off));
    steps.push([end, Math.max(...latest.values())]);
  }
  return {
    caption: "What the worst sum is off by",
    brief: "Sum is off by",
    steps,
  };
}

function idsTwice(run: RunDocument): Counted {
  const times = idsOf(run).duplicates.flatMap(({ operations }) =>
    operations.slice(1).map((at) => run.operations[at].end ?? run.duration)
  ).toSorted((a, b) => a - b);
  return {
    caption: "Ids that were given twice",
    brief: "Given twice",
    steps: [[0, 0], ...times.map((at, i): Step => [at, i + 1])],
  };
}

function messagesUnread(run: RunDocument): Counted {
  return {
    caption: "Messages that nobody has read yet",
    brief: "Unread messages",
    steps: overlap(unreadMessages(run)),
  };
}

function writesUnseen(run: RunDocument): Counted {
  return {
    caption: "Writes that a later read should have seen",
    brief: "Writes not seen",
    steps: missedWrites(run),
  };
}

function requests({ operations, duration }: RunDocument): Counted {
  // With a request or none in each bucket, a steady rate would look like a comb.
  const wanted = Math.min(60, Math.ceil((operations.length + 1) / 5));
  const buckets = bucketsOf(duration, wanted);
  const rates = ratesOf(buckets, operations.map(({ start }) => start));
  return {
    caption: "Requests a second",
    brief: "Requests a second",
    steps: rates.map((rate, i): Step => [i * buckets.width, rate]),
  };
}

/** What is folded is at least so long, and such a share of the run. */
const [LONG, SHARE] = [2000, 0.25];

/** The longest time without a request or a fault, but for its edges. */
function quietest({ operations, faults, duration }: RunDocument) {
  const times = [...operations, ...faults].flatMap(({ start, end = start }) => [
    start,
    end,
  ]).toSorted((a, b) => a - b);
  let longest: Stretch = { start: 0, end: 0 };
  for (const [i, start] of times.entries()) {
    const end = times[i + 1] ?? duration;
    if (end - start > longest.end - longest.start) longest = { start, end };
  }
  const edge = duration * 0.015;
  const long = longest.end - longest.start;
  return long >= Math.max(LONG, SHARE * duration)
    ? { start: longest.start + edge, end: longest.end - edge }
    : undefined;
}

/** How much of the strip's width a fold takes. */
const FOLDED = 0.03;

/** Where times are on the strip, from 0 to 1, and which time is at a place. */
export function scaleOf({ start, end, fold }: Shape): {
  at(time: number): number;
  timeAt(share: number): number;
} {
  if (fold === undefined) {
    const long = Math.max(1e-6, end - start);
    return {
      at: (time) => Math.min(1, Math.max(0, (time - start) / long)),
      timeAt: (share) => start + share * long,
    };
  }
  const before = fold.start - start;
  const perMs = (1 - FOLDED) / (before + end - fold.end);
  const [from, to] = [before * perMs, before * perMs + FOLDED];
  return {
    at: (time) =>
      Math.min(
        1,
        Math.max(
          0,
          time <= fold.start
            ? (time - start) * perMs
            : time < fold.end
            ? from + FOLDED * (time - fold.start) / (fold.end - fold.start)
            : to + (time - fold.end) * perMs,
        ),
      ),
    timeAt: (share) =>
      share <= from ? start + share / perMs : share < to
        ? fold.start +
          (share - from) / FOLDED * (fold.end - fold.start)
        : fold.end + (share - to) / perMs,
  };
}
