/**
 * What a hand can do to what is in the picture of a run, and in which words.
 *
 * @module
 */
import { type RunDocument } from "../../viewer/run/document.ts";
import { isClient } from "../../viewer/run/recording.ts";
import { type Target } from "../../viewer/ring/moment.ts";
import { Recorded } from "../../viewer/ring/recorded.ts";
import { linkKey, States } from "../../viewer/ring/state.ts";
import { type FaultStep } from "../../workbench/cluster/nemeses/fault_script.ts";

/** What is done, but for when. */
export type Deed = FaultStep extends infer S
  ? S extends FaultStep ? Omit<S, "at"> : never
  : never;

/** Something that can be done, and what it is called. */
export interface Offer {
  readonly says: string;
  readonly deed: Deed;
}

/** How far a clock jumps, and how long a message is held up, in ms. */
const [JUMP, DELAY] = [1000, 500];

/**
 * All that can be done at a moment, the likeliest first: that is what a click
 * does.
 */
export function offersOf(
  run: RunDocument,
  time: number,
  target: Target,
): Offer[] {
  const { nodes, cuts } = States.of(run).at(time);
  if (target.kind === "link") {
    const { link } = target;
    const [a, b] = link;
    return cuts.get(linkKey(a, b))?.byHand
      ? [{ says: `heal ${a} – ${b}`, deed: { do: "heal", link } }]
      : [{ says: `cut ${a} – ${b}`, deed: { do: "cut", link } }];
  }
  if (target.kind === "message") return offersOfMessage(run, target.message);
  const { node } = target;
  const { is = "up" } = nodes.get(node) ?? {};
  if (is === "down") {
    return [{ says: `restart ${node}`, deed: { do: "start", node } }];
  }
  const kill: Offer = { says: `kill ${node}`, deed: { do: "kill", node } };
  const resume: Offer = {
    says: `resume ${node}`,
    deed: { do: "resume", node },
  };
  const pause: Offer = { says: `pause ${node}`, deed: { do: "pause", node } };
  return [
    ...is === "paused" ? [resume, kill] : [kill, pause],
    {
      says: `set its clock ${JUMP / 1000} s forward`,
      deed: { do: "skew", node, by: JUMP },
    },
    {
      says: `set its clock ${JUMP / 1000} s back`,
      deed: { do: "skew", node, by: -JUMP },
    },
  ];
}

/** A link's menu also has a message that is on it: so a keyboard reaches that. */
export const menuOf = (
  run: RunDocument,
  time: number,
  target: Target,
): Offer[] => [
  ...offersOf(run, time, target),
  ...target.kind === "link" ? offersOnLink(run, time, target.link) : [],
];

function offersOnLink(
  run: RunDocument,
  time: number,
  link: readonly string[],
): Offer[] {
  const message = Recorded.of(run).at(time).messages.find((
    { from, to, lost },
  ) => lost === undefined && link.includes(from) && link.includes(to));
  if (message === undefined) return [];
  const { id, to, token = "message" } = message;
  return offersOfMessage(run, id).map(({ says, deed }) => ({
    says: `${token} to ${to}: ${says}`,
    deed,
  }));
}

/** @param at position of the message */
function offersOfMessage({ messages }: RunDocument, at: number): Offer[] {
  const message = messages?.ids?.[at];
  if (messages === undefined || message === undefined) return [];
  const { names, from, to } = messages;
  const isOfClient = [from, to].some((it) => isClient(names[it[at]]));
  return [
    { says: "drop it", deed: { do: "drop", message } },
    {
      says: `delay it by ${DELAY} ms`,
      deed: { do: "delay", message, by: DELAY },
    },
    ...isOfClient ? [] : [
      { says: "duplicate it", deed: { do: "duplicate", message } } as const,
    ],
  ];
}

/** What was done, in words: `killed n4`. */
export function told(step: FaultStep): string {
  switch (step.do) {
    case "kill":
      return `killed ${step.node}`;
    case "start":
      return `restarted ${step.node}`;
    case "pause":
      return `paused ${step.node}`;
    case "resume":
      return `resumed ${step.node}`;
    case "cut":
      return `cut ${step.link.join(" – ")}`;
    case "heal":
      return `healed ${step.link.join(" – ")}`;
    case "skew":
      return `set ${step.node}'s clock ${Math.abs(step.by) / 1000} s ${
        step.by < 0 ? "back" : "forward"
      }`;
    case "drop":
      return "dropped a message";
    case "delay":
      return `delayed a message by ${step.by} ms`;
    case "duplicate":
      return "duplicated a message";
  }
}
