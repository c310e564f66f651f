/**
 * The invariants of a replicated state machine, whose copies apply batches of
 * commands from a shared log.
 *
 * @module
 */
import { Checksums } from "../checksums.ts";
import { type Invariant } from "../invariant.ts";

/** A node's `StateMachine`. */
export interface RevealedMachine {
  readonly machine: {
    /** The number of log slots that the state machine has applied. */
    readonly position: number;
  };
  /**
   * The sequence number of the last batch that was applied in each lane. A lane
   * is a series of batches that one node submits with increasing sequence
   * numbers.
   */
  readonly lanes: ReadonlyMap<string, number>;
}

interface Copy {
  readonly state: RevealedMachine;
  position: number;
  readonly lanes: Map<string, number>;
}

/**
 * The modulus that is applied to each term of a checksum. It keeps the sum
 * small enough to avoid floating-point rounding, which would make the result
 * depend on the order of addition.
 */
const PRIME = 2 ** 31 - 1;

/**
 * Checks that the batches of each lane are applied in increasing order, because
 * otherwise a batch could be applied twice. Also checks that copies at the same
 * position have applied the same batches.
 */
export class StateMachineInvariant implements Invariant<RevealedMachine> {
  readonly #copies = new Map<string, Copy>();
  readonly #checksums = new Checksums();

  revealed(id: string, state: RevealedMachine): void {
    this.#copies.set(id, { state, position: 0, lanes: new Map() });
  }

  killed(id: string): void {
    this.#copies.delete(id);
  }

  check(id: string): string | undefined {
    const copy = this.#copies.get(id);
    if (copy === undefined) return undefined;
    const { position } = copy.state.machine;
    if (position === copy.position) return undefined;
    copy.position = position;
    let sum = 0;
    for (const [lane, number] of copy.state.lanes) {
      const last = copy.lanes.get(lane) ?? 0;
      if (number < last) {
        return `${id} applied batch ${number} of lane ${lane} after batch ${last}`;
      }
      copy.lanes.set(lane, number);
      sum += number % PRIME;
    }
    const first = this.#checksums.findConflict(position, id, [sum]);
    if (first === undefined) return undefined;
    return `${id} and ${first.by} have applied different batches after ${position} slots`;
  }
}
