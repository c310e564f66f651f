/**
 * The way of one value through the cluster: who told whom, who has it in the end.
 * Time in which nothing happens to it is folded.
 *
 * @module
 */
import { ARRIVED, type RunDocument } from "../../run/document.ts";
import { isClient } from "../../run/recording.ts";
import { type Stretch } from "../../playback/step_function.ts";
import { LOST_AT } from "../../ring/flights.ts";
import { Recorded } from "../../ring/recorded.ts";
import { ValuesNow } from "../../ring/values_now.ts";

export interface Lane {
  /** More than one if they fare alike, and the cluster is large. */
  readonly nodes: readonly string[];
  /** When they have it, in order; who is killed forgets it. */
  readonly known: readonly Stretch[];
  /** Whether it lacks it in the end. */
  readonly lacks: boolean;
}

/** A message with the value. */
export interface Telling {
  /** Position among the run's messages. */
  readonly message: number;
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  /** When it arrived, or got lost. */
  readonly ended: number;
  readonly isLost: boolean;
}

export interface Way {
  readonly value: string | number;
  /** Who lacks it first, then who was given it, then the others by time. */
  readonly lanes: readonly Lane[];
  readonly source: string;
  readonly start: number;
  readonly tellings: readonly Telling[];
  /** When those who lack it could not hear some of those who have it. */
  readonly walls: readonly Stretch[];
  /** What is shown of time; between these it is folded. */
  readonly pieces: readonly Stretch[];
}

/** More messages with a value than this are no picture. */
const MOST_TELLINGS = 60;

/** @returns undefined if nobody wrote it, or it is not known who had it */
export function wayOf(run: RunDocument, subject: unknown): Way | undefined {
  const values = ValuesNow.of(run);
  const row = values?.rowOf(subject) ?? -1;
  if (values === undefined || row < 0 || run.nodes.length === 0) {
    return undefined;
  }
  const { nodes, operations, duration } = run;
  const { flight } = Recorded.of(run);
  const { value, had, lackedBy, operation, start } = values.spread.values[row];
  const source = operations[operation].node ?? "";
  const tellings = tellingsOf(run, values, row, flight);
  const lanes = together(
    nodes.map((node, i): Lane => ({
      nodes: [node],
      known: values.known(row, i),
      lacks: lackedBy.includes(i) || Number.isNaN(had[i]),
    })).toSorted((a, b) =>
      Number(b.lacks) - Number(a.lacks) ||
      Number(b.nodes[0] === source) - Number(a.nodes[0] === source) ||
      sinceOf(a) - sinceOf(b)
    ),
    new Set([source, ...tellings.map(({ from }) => from)]),
  );
  const lacking = new Set(
    lanes.filter(({ lacks }) => lacks).flatMap(({ nodes }) => nodes),
  );
  const walls = run.faults.flatMap((fault): Stretch[] => {
    const { unheard = {}, start, end = duration } = fault;
    const isBetween = Object.entries(unheard).some(([node, whom]) =>
      lacking.has(node) && whom.some((it) => !lacking.has(it))
    );
    const isThen = tellings.some(({ sent, isLost }) =>
      isLost && start <= sent && sent <= end
    );
    return isBetween && isThen ? [{ start, end }] : [];
  });
  return {
    value,
    lanes,
    source,
    start,
    tellings,
    walls,
    pieces: piecesOf(
      [
        start,
        ...tellings.flatMap(({ sent, ended }) => [sent, ended]),
        ...lanes.flatMap(({ known }) =>
          known.flatMap(({ start, end }) => [start, end])
        ).filter(Number.isFinite),
        ...walls.map(({ end }) => end),
        duration,
      ],
      flight,
    ),
  };
}

const sinceOf = ({ known: [first] }: Lane): number => first?.start ?? 0;

/** More lanes than this are hard to read. */
const MOST_LANES = 9;
/** Whoever got it within so many ms got it together. */
const TOGETHER = 1;

/** Joins neighbours who fared alike and told nobody, if there are many. */
function together(
  lanes: readonly Lane[],
  tellers: ReadonlySet<string>,
): readonly Lane[] {
  if (lanes.length <= MOST_LANES) return lanes;
  const joined: Lane[] = [];
  for (const lane of lanes) {
    const last = joined.at(-1);
    const isAlike = last?.lacks === lane.lacks &&
      !last.nodes.some((it) => tellers.has(it)) &&
      !tellers.has(lane.nodes[0]) &&
      Math.abs(sinceOf(last) - sinceOf(lane)) <= TOGETHER;
    if (!isAlike) joined.push(lane);
    else {joined.splice(-1, 1, {
        ...last,
        nodes: [...last.nodes, ...lane.nodes],
      });}
  }
  return joined;
}

/** What told somebody the value who had not got it, in order. */
function tellingsOf(
  run: RunDocument,
  values: ValuesNow,
  row: number,
  flight: number,
): Telling[] {
  const { messages } = run;
  if (messages === undefined) return [];
  const { names, from, to, sent, ended, fate } = messages;
  const { words = [], values: all } = values.spread;
  const { had } = all[row];
  const found: Telling[] = [];
  for (const [message, said] of words.entries()) {
    if (found.length === MOST_TELLINGS) break;
    if (!said?.includes(row)) continue;
    const [sender, receiver] = [names[from[message]], names[to[message]]];
    const node = run.nodes.indexOf(receiver);
    if (node < 0 || isClient(sender) || had[node] < sent[message]) continue;
    found.push({
      message,
      from: sender,
      to: receiver,
      sent: sent[message],
      ended: fate[message] === ARRIVED
        ? ended[message]
        : sent[message] + LOST_AT * flight,
      isLost: fate[message] !== ARRIVED,
    });
  }
  return found;
}

/** Around each time a little is shown, in the times that a message takes. */
const AROUND = 0.3;
/** What is nearer together than so many messages is one piece. */
const NEAR = 6;

/** Stretches around times; what is close is together. */
export function piecesOf(times: readonly number[], flight: number): Stretch[] {
  const pieces: { start: number; end: number }[] = [];
  for (const at of times.toSorted((a, b) => a - b)) {
    const last = pieces.at(-1);
    if (last && at - last.end < NEAR * flight) last.end = at;
    else pieces.push({ start: at, end: at });
  }
  return pieces.map(({ start, end }) => ({
    start: start - AROUND * flight,
    end: end + AROUND * flight,
  }));
}

/** How much of the width a fold takes, and what is a moment only. */
const [FOLD, MOMENT] = [0.03, 0.13];

/** Where times are, from 0 to 1, and where the folds are. */
export function foldedScale(pieces: readonly Stretch[]) {
  const long = pieces.map(({ start, end }) => end - start);
  // What is only a moment needs no room for what happens in it.
  const shortest = Math.min(...long);
  const busy = long.map((it) => it - shortest * 0.999);
  const whole = busy.reduce((sum, it) => sum + it, 0) || 1;
  const room = 1 - FOLD * (pieces.length - 1);
  const least = Math.min(MOMENT, room / pieces.length);
  const extra = room - least * pieces.length;
  let left = 0;
  const placed = pieces.map(({ start, end }, i) => {
    const width = least + extra * busy[i] / whole;
    const piece = { start, end, left, width };
    left += width + FOLD;
    return piece;
  });
  return {
    folds: placed.slice(1).map(({ left }) => left - FOLD / 2),
    at(time: number): number {
      const piece = placed.find(({ end }) => time <= end);
      if (piece === undefined) return 1;
      const { start, end, left, width } = piece;
      // What is in a fold is in its middle.
      return time < start
        ? Math.max(0, left - FOLD / 2)
        : left + (time - start) / (end - start || 1) * width;
    },
  };
}

/** A text whose middle is at `x`, in pixels. */
export interface Label {
  readonly x: number;
  readonly text: string;
}

/** So wide is a letter of a label at most, in pixels. */
const LETTER = 8;

/** Those that have room, of labels of which the first matter most. */
export function legible(labels: readonly Label[]): Label[] {
  const kept: Label[] = [];
  for (const label of labels) {
    const hasRoom = kept.every(({ x, text }) =>
      Math.abs(x - label.x) >= LETTER * (text.length + label.text.length) / 2
    );
    if (hasRoom) kept.push(label);
  }
  return kept;
}
