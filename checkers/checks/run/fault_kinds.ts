/**
 * Describes the faults that a history can record. Any other nemesis, such as a
 * user's own, is understood through its effects, which a run records as events
 * of these kinds with the mark `isEffect`.
 *
 * @module
 */
import { type Op } from "../../history/history.ts";

/** What a fault does to the links, the nodes or the messages. */
export type Effect =
  | "stops-nodes"
  | "pauses-nodes"
  | "blocks-links"
  | "removes-members"
  | "delays-messages"
  | "drops-messages"
  | "duplicates-messages"
  | "shifts-clocks";

export interface FaultKind {
  /** The event that begins the fault. */
  readonly begin: string;
  /** The event that ends a lasting fault. A removal ends with a reply instead. */
  readonly end?: string;
  /** The name of one such fault. Its plural ends in "s". */
  readonly noun: string;
  readonly effect: Effect;
  /** Whether a blocked link still carries messages in the other direction. */
  readonly isOneWay?: true;
  /** The action of the steps that repeat the fault in a script. */
  readonly step: string;
  /** The nemesis that injects the fault at random. */
  readonly nemesis?: {
    /** Its name in `--nemesis`. */
    readonly name: string;
    /** A plural noun phrase for a list of settings. */
    readonly label: string;
  };
}

const FAULT_KINDS: readonly FaultKind[] = [
  {
    begin: "start-partition",
    end: "stop-partition",
    noun: "partition",
    effect: "blocks-links",
    step: "cut",
    nemesis: { name: "partition", label: "network partitions" },
  },
  {
    begin: "start-one-way",
    end: "stop-one-way",
    noun: "one-way partition",
    effect: "blocks-links",
    isOneWay: true,
    step: "drop",
    nemesis: { name: "one-way", label: "one-way partitions" },
  },
  {
    begin: "kill",
    end: "start",
    noun: "kill",
    effect: "stops-nodes",
    step: "kill",
    nemesis: { name: "kill", label: "node kills" },
  },
  {
    begin: "pause",
    end: "resume",
    noun: "pause",
    effect: "pauses-nodes",
    step: "pause",
    nemesis: { name: "pause", label: "node pauses" },
  },
  {
    begin: "cut",
    end: "heal",
    noun: "cut link",
    effect: "blocks-links",
    step: "cut",
  },
  {
    begin: "remove-member",
    noun: "removed member",
    effect: "removes-members",
    step: "remove-member",
    nemesis: { name: "membership", label: "membership changes" },
  },
  {
    begin: "delay",
    noun: "delayed message",
    effect: "delays-messages",
    step: "delay",
  },
  {
    begin: "drop",
    noun: "lost message",
    effect: "drops-messages",
    step: "drop",
  },
  {
    begin: "duplicate",
    noun: "duplicated message",
    effect: "duplicates-messages",
    step: "duplicate",
  },
  {
    begin: "skew",
    noun: "clock change",
    effect: "shifts-clocks",
    step: "skew",
  },
];

/**
 * The effect of a nemesis that drops or delays messages by its own rule. One event
 * records the start, and another has the link of the first affected message.
 */
export const DISTURBANCE = "disturb";

/** The kinds that a fault script can inject, in which a step is named like its event. */
export const SCRIPTED_KINDS: readonly FaultKind[] = FAULT_KINDS.filter((
  { begin, step },
) => begin === step);

const RANDOM_KINDS = FAULT_KINDS.filter(({ nemesis }) => nemesis);

type Event = Pick<Op, "f"> & { readonly byHand?: unknown };

/** A user's nemesis may give its fault the name of a scripted one, such as `cut`. */
const candidatesFor = ({ byHand }: Event): readonly FaultKind[] =>
  byHand === true ? SCRIPTED_KINDS : RANDOM_KINDS;

/** Returns the kind of fault that a nemesis's event begins. */
export const kindBegunBy = (event: Event): FaultKind | undefined =>
  candidatesFor(event).find(({ begin }) => begin === event.f);

/** Returns the kind of fault that a nemesis's event ends. */
export const kindEndedBy = (event: Event): FaultKind | undefined =>
  candidatesFor(event).find(({ end }) => end === event.f);

/** Returns the kind of fault that a step of a script begins. */
export const kindOfStep = (
  step: { readonly do: string },
): FaultKind | undefined => kindBegunBy({ f: step.do, byHand: true });

/** Returns the kind of fault that a nemesis injects, if it has just one. */
export const kindOfNemesis = (name: string): FaultKind | undefined =>
  RANDOM_KINDS.find(({ nemesis }) => nemesis?.name === name);

/** Checks whether a nemesis may have one of some effects. One without a row may have any. */
export function mayHaveEffect(nemesis: string, ...effects: Effect[]): boolean {
  const kind = kindOfNemesis(nemesis);
  return kind === undefined || effects.includes(kind.effect);
}

/** Names the faults of a script's steps, like the nemeses with the same effect. */
export function nameScriptedFaults(
  steps: readonly { readonly do: string }[],
): string[] {
  const kinds = new Set(steps.flatMap((step) => kindOfStep(step) ?? []));
  return [...kinds].map(({ effect, noun }) =>
    RANDOM_KINDS.find((kind) => kind.effect === effect)?.nemesis?.label ??
      `${noun}s`
  );
}

/** Names some nemeses, as in `network partitions, node pauses`. */
export const describeFaultKinds = (nemeses: readonly string[]): string =>
  nemeses.map((name) => kindOfNemesis(name)?.nemesis?.label ?? name).join(", ");
