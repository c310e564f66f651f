/** Reconstructs the state of a Raft node from the log that it revealed. */
import { type LogChange } from "@glomers/cluster";

/** The state of a node. Each entry of `log` has the form `TERM:REQUEST`. */
export interface State {
  readonly role?: string;
  readonly term?: number;
  readonly commit?: number;
  readonly log: readonly string[];
}

/** Returns the state that results from one node's changes up to a time. */
export function stateAt(changes: readonly LogChange[], time: number): State {
  let state: State = { log: [] };
  for (const change of changes.filter((change) => change.time <= time)) {
    const added = change.entries.map(({ term, text }) => {
      const { type, value = "" } = JSON.parse(text) ?? {};
      return `${term}:${type}${value}`;
    });
    const log = [...state.log.slice(0, change.from - 1), ...added];
    state = { ...change, log };
  }
  return state;
}
