/** Finds the message of a Kafka key that the picture points out. @module */
import { type Finding, plain } from "@glomers/checkers/findings";
import { entryOf, type KeyCopies, type Sighting } from "./kafka_copies.ts";
import { type LogCallout } from "./logs_now.ts";

/** A sighting that contradicts one that is earlier in time or in the log. */
export interface Clash {
  /**
   * A `conflict` is a different message at the same offset. A `duplicate` is
   * the same message at a higher offset.
   */
  readonly type: "conflict" | "duplicate";
  readonly earlier: Sighting;
  readonly later: Sighting;
}

/** Returns the clashes among chronological sightings, by lowest position. */
export function findClashes(sightings: readonly Sighting[]): Clash[] {
  const firstAt = new Map<number, Sighting>();
  const lowestOf = new Map<string, Sighting>();
  for (const sighting of sightings) {
    const lowest = lowestOf.getOrInsert(sighting.entry.text, sighting);
    if (sighting.position < lowest.position) {
      lowestOf.set(sighting.entry.text, sighting);
    }
  }
  return sightings.flatMap((later) => {
    const clashes: Clash[] = [];
    const occupant = firstAt.getOrInsert(later.position, later);
    const original = lowestOf.get(later.entry.text) ?? later;
    if (occupant.entry.text !== later.entry.text) {
      clashes.push({ type: "conflict", earlier: occupant, later });
    }
    if (original.position !== later.position) {
      clashes.push({ type: "duplicate", earlier: original, later });
    }
    return clashes;
  }).sort((a, b) => a.later.position - b.later.position);
}

export function describeClash(
  { type, earlier, later }: Clash,
  { offsetAt, isRevealed }: KeyCopies,
): LogCallout {
  const { node, position, entry } = later;
  const offset = offsetAt(position);
  if (type === "duplicate") {
    return {
      type,
      node,
      position,
      title: `Offset ${offset} repeats a message`,
      text: `Message ${entry.label} is also at offset ${
        offsetAt(earlier.position)
      }.`,
    };
  }
  const isSameNode = earlier.node === node;
  const [has, had] = isRevealed ? ["has", "had"] : ["reported", "reported"];
  const disagreement = isRevealed ? "The logs diverge" : "The replies disagree";
  return {
    type,
    node,
    position,
    title: isSameNode
      ? `Offset ${offset} was reused`
      : `${disagreement} at offset ${offset}`,
    text: isSameNode
      ? `${node} first ${had} message ${earlier.entry.label} there, and later message ${entry.label}.`
      : `${node} ${has} message ${entry.label} there, but ${earlier.node} ${has} message ${earlier.entry.label}.`,
  };
}

/** What happened to the message that a finding is about, by anomaly. */
const OUTCOMES: ReadonlyMap<string, string> = new Map([
  ["poll-skip", "was skipped"],
  ["int-poll-skip", "was skipped"],
  ["start-skip", "was skipped"],
  ["lost-write", "was lost"],
  ["unseen", "is never polled"],
  ["unseen-at-node", "is missing from the final polls"],
  ["G1a", "holds a message whose send failed"],
]);

/**
 * Points out the message that a finding is about, once the finding's last step
 * has happened.
 */
export function describeSubject(
  finding: Finding,
  sightings: readonly Sighting[],
  { offsetAt }: KeyCopies,
  time: number,
): LogCallout | undefined {
  const { type, subject, steps, headline } = finding;
  if (subject === undefined || type === "duplicate") return undefined;
  if (steps.some(({ at }) => at > time)) return undefined;
  const { text } = entryOf(subject.value);
  const sighting = sightings.find(({ entry }) => entry.text === text);
  if (sighting === undefined) return undefined;
  const { node, position } = sighting;
  const outcome = OUTCOMES.get(type) ?? "has an anomaly";
  return {
    type: "finding",
    node,
    position,
    title: `Offset ${offsetAt(position)} ${outcome}`,
    text: `${plain(headline)}.`,
  };
}
