/** Connects a library for replicated data to the requests of `workload.ts`. */
import { json, message, type Node } from "glomers";
import { edit, read } from "./messages.ts";

/** The time between two copies of a replica's state, in ms. */
const SYNC_INTERVAL = 500;

const sync = message("sync", { state: json });

/** One node's copy of the data. `State` must survive a conversion to JSON. */
export interface Replica<State> {
  /** Makes any edit. Use `node.random` or `Math.random` to vary it. */
  edit(value: number): void;
  /** Returns the content that must be equal on all nodes in the end. */
  read(): unknown;
  /** Returns the state to send to the other replicas. */
  save(): State;
  merge(state: State): void;
}

/** Serves the clients, and periodically sends the whole state to every peer. */
export function replicate<State>(node: Node, replica: Replica<State>): void {
  node.on(edit, ({ value }) => {
    replica.edit(value);
    return { type: "edit_ok" };
  });
  node.on(read, () => ({ type: "read_ok", value: replica.read() }));
  node.on(sync, ({ state }) => void replica.merge(state as State));
  node.every(SYNC_INTERVAL, () => {
    const copy = sync({ state: replica.save() });
    for (const peer of node.peers) node.send(peer, copy);
  });
}
