/**
 * Extends the model of a register or a string with deletions that report that
 * they removed a value.
 *
 * The underlying models treat such a deletion as an unconditional write,
 * because their pruning (see `Model.lost`) cannot express an update that is
 * possible in every state but one.
 *
 * @module
 */
import { type HistoryModel } from "../model.ts";

/** The function of a successful deletion that found its key. */
export const REMOVAL = "delete";

/** The state of a key that does not exist. */
export const ABSENT = "\uffff absent";
/** The state of a key whose initial value is unknown and still unobserved. */
export const UNOBSERVED = "\uffff unobserved";

interface Removable<Operation> {
  readonly inner: Operation;
  /** Whether the operation leaves the key absent. */
  readonly clears: boolean;
  /** Whether the operation requires the key to exist. */
  readonly removes: boolean;
}

/**
 * Returns a model in which a removal requires its key to exist.
 *
 * @param init a state of `model`, {@linkcode ABSENT} or {@linkcode UNOBSERVED}
 * @param found returns the only state that explains an operation's result
 */
export function withRemovals<Operation>(
  model: HistoryModel<string, Operation>,
  init: string,
  found: (operation: Operation) => string | undefined,
): HistoryModel<string, Removable<Operation>> {
  const innerState = (state: string) => state === ABSENT ? model.init : state;
  return {
    name: model.name,
    init,
    operation(call) {
      const inner = model.operation(call);
      if (inner === undefined) return undefined;
      const written = call.f === "cas" && Array.isArray(call.input)
        ? call.input[1]
        : call.input;
      const clears = (written ?? null) === null &&
        model.result?.(inner) !== undefined;
      return { inner, clears, removes: call.f === REMOVAL };
    },
    step(state, { inner, clears, removes }) {
      if (removes && state === ABSENT) return undefined;
      let before = state;
      if (state === UNOBSERVED) {
        const observed = found(inner);
        if (observed === undefined) {
          return clears ? ABSENT : model.result?.(inner) ?? state;
        }
        before = observed === model.init ? ABSENT : observed;
      }
      const after = model.step(innerState(before), inner);
      if (after === undefined) return undefined;
      if (model.isRead?.(inner)) return before;
      return clears ? ABSENT : after;
    },
    key: (state) => state,
    isRead: ({ inner }) => model.isRead?.(inner) ?? false,
    describe: ({ inner, removes }) =>
      removes ? "removed a value" : model.describe?.(inner) ?? "",
    describeState: (state) =>
      state === UNOBSERVED
        ? "the value is unknown"
        : model.describeState?.(innerState(state)) ?? state,
  };
}
