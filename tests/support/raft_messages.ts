/**
 * The messages that scripted Raft peers send. Fields that a test omits have the
 * values of a new cluster's first term.
 *
 * @module
 */
import { type Body, type RaftEntry } from "@glomers/maelstrom";

const withDefaults = (defaults: Body) => (fields: object = {}): Body => ({
  term: 1,
  ...defaults,
  ...fields,
});

export const preVote = withDefaults({ type: "vote", pre: true, last: [0, 0] });
export const vote = withDefaults({ type: "vote", pre: false, last: [0, 0] });
export const preVoted = withDefaults({
  type: "voted",
  pre: true,
  granted: true,
});
export const voted = withDefaults({ type: "voted", pre: false, granted: true });
export const append = withDefaults({
  type: "append",
  round: 1,
  prev: [0, 0],
  entries: [],
  commit: 0,
});
export const install = withDefaults({ type: "install", round: 1 });
export const appended = withDefaults({ type: "appended", round: 1 });

/** Returns an entry for each letter of `commands`. */
export function entries(commands: string, term = 1): RaftEntry<string>[] {
  return [...commands].map((command) => ({ term, command }));
}
