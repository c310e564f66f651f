/**
 * Counts the requests of a run's nodes to the key-value stores.
 *
 * @module
 */
import { type JournalSink } from "@glomers/cluster";

/** The requests to seq-kv, lin-kv and lww-kv together. */
export interface StoreUse {
  readonly requests: number;
  /** The compare-and-set requests among them. */
  readonly cas: number;
  /** The compare-and-set requests that a store answered with an error. */
  readonly failedCas: number;
}

const isStore = (id: string): boolean =>
  id === "lin-kv" || id === "seq-kv" || id === "lww-kv";

export class StoreCounter {
  readonly use = { requests: 0, cas: 0, failedCas: 0 };
  /** Whether the request that a store received last is a compare-and-set. */
  #isCas = false;

  readonly onMessage: JournalSink = ({ type, packet }) => {
    if (type === "recv" && isStore(packet.dest)) {
      this.#isCas = packet.body.type === "cas";
      this.use.requests++;
      if (this.#isCas) this.use.cas++;
    } else if (type === "send" && this.#isCas && isStore(packet.src)) {
      // A store replies to a request before it receives the next one.
      if (packet.body.type === "error") this.use.failedCas++;
    }
  };
}
