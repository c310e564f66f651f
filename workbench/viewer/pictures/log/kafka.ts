/** Compares the nodes' copies of one Kafka key. @module */
import { type Finding } from "@glomers/checkers/findings";
import { truncate } from "@glomers/common";
import { type RunDocument } from "@glomers/analysis";
import { type LogChange } from "@glomers/cluster";
import { type KeyLog, logsOf } from "../../workloads/kafka.ts";
import {
  describeClash,
  describeSubject,
  findClashes,
} from "./kafka_callout.ts";
import {
  entryOf,
  type KeyCopies,
  observedCopies,
  revealedCopies,
  type Sighting,
} from "./kafka_copies.ts";
import { turnsOf } from "./kafka_turns.ts";
import {
  type EntryState,
  type LogsNow,
  type LogSource,
  type NodeLog,
} from "./logs_now.ts";

/** The maximum length of a key in the caption, in characters. */
const MAX_KEY = 24;

/**
 * Returns the logs of the finding's key, or otherwise of the busiest key.
 * Returns undefined if no reply contained a message.
 *
 * @param changes the changes that the nodes revealed, which may be empty
 */
export function kafkaSource(
  run: RunDocument,
  changes: readonly LogChange[],
  finding: Finding | undefined,
): LogSource | undefined {
  const logs = logsOf(run);
  if (logs.length === 0) return undefined;
  const concerned = logs.find(({ key }) =>
    finding?.key !== undefined && key === `${finding.key}`
  );
  const turns = concerned ? [] : turnsOf(run, logs);
  const sources = new Map<KeyLog, LogSource>();
  return (time) => {
    const turn = turns.find(({ until }) => time < until) ?? turns.at(-1);
    const log = concerned ?? turn?.log ?? logs[0];
    const source = sources.getOrInsertComputed(
      log,
      () => keySource(run, log, changes, concerned && finding),
    );
    return source(time);
  };
}

function keySource(
  run: RunDocument,
  log: KeyLog,
  changes: readonly LogChange[],
  finding: Finding | undefined,
): LogSource {
  const isRevealed = changes.length > 0;
  const copies = isRevealed
    ? revealedCopies(changes.filter(({ key }) => key === log.key))
    : observedCopies(run, log);
  const { polled, commits } = consumptionOf(run, log, copies);
  const origin = isRevealed
    ? "as each node stores it"
    : "as clients saw it in each node’s replies";
  return (time): LogsNow => {
    const sightings = copies.at(time);
    const clashes = findClashes(sightings);
    const clash =
      clashes.find(({ type, later }) =>
        finding?.type === "duplicate"
          ? type === "duplicate" &&
            later.entry.text === entryOf(finding.subject?.value).text
          : type === "conflict"
      ) ?? clashes.at(0);
    const callout =
      (finding && describeSubject(finding, sightings, copies, time)) ??
        (clash && describeClash(clash, copies));
    const wrong = new Set(clashes.map(({ later }) => later));
    const stateOf = (sighting: Sighting): EntryState => {
      if (wrong.has(sighting)) return "wrong";
      const polledAt = polled.get(idOf(sighting)) ?? Infinity;
      return polledAt <= time ? "settled" : "pending";
    };
    const byNode = Map.groupBy(sightings, ({ node }) => node);
    return {
      unit: "offset",
      start: 0,
      nameOf: (position) => copies.offsetAt(position)?.toString(),
      logs: run.nodes.map((node) =>
        nodeLog(node, byNode.get(node) ?? [], stateOf)
      ),
      commit: commits.findLast((commit) => commit.time <= time)?.position,
      callout,
      caption: `Key ${truncate(log.key, MAX_KEY)}, ${origin}`,
      legend: {
        settled: "Polled",
        pending: "Not yet polled",
        wrong: "Conflicting, repeated or missed",
      },
    };
  };
}

/** Builds a node's row. A later sighting replaces an earlier one. */
function nodeLog(
  node: string,
  sightings: readonly Sighting[],
  stateOf: (sighting: Sighting) => EntryState,
): NodeLog {
  const latest = new Map(sightings.map((seen) => [seen.position, seen]));
  return {
    node,
    isLeader: false,
    first: 0,
    end: sightings.reduce(
      (end, { position }) => Math.max(end, position + 1),
      0,
    ),
    at(position) {
      const sighting = latest.get(position);
      return sighting && { ...sighting.entry, state: stateOf(sighting) };
    },
  };
}

const idOf = ({ position, entry }: Pick<Sighting, "position" | "entry">) =>
  `${position} ${entry.text}`;

/** The progress of the clients through a key's log. */
interface Consumption {
  /** The time at which each message was first polled, by {@linkcode idOf}. */
  readonly polled: ReadonlyMap<string, number>;
  /** The time of each position's first commit, in order of position. */
  readonly commits: readonly Pick<Sighting, "position" | "time">[];
}

function consumptionOf(
  { operations }: RunDocument,
  { rows }: KeyLog,
  { positionOf }: KeyCopies,
): Consumption {
  const firstEnd = (polls: readonly number[]): number =>
    polls.reduce(
      (time, at) => Math.min(time, operations[at].end ?? Infinity),
      Infinity,
    );
  return {
    polled: new Map(rows.map(({ offset, message, polls }) => [
      idOf({ position: positionOf(offset), entry: entryOf(message) }),
      firstEnd(polls),
    ])),
    commits: rows.map(({ offset, commits }) => (
      { position: positionOf(offset), time: firstEnd(commits) }
    )),
  };
}
