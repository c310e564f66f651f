/**
 * Extends the model of a register or a string with writes that report the state
 * in which they found their key.
 *
 * The underlying models treat such a write as unconditional,
 * because their pruning (see `Model.lost`) cannot express an update that is
 * possible in every state but one.
 *
 * @module
 */
import { type Call, type HistoryModel } from "../model.ts";

/** The function of a successful deletion that found its key. */
export const REMOVAL = "delete";

/** The state of a key that does not exist. */
export const ABSENT = "\uffff absent";
/** The state of a key whose initial value is unknown and still unobserved. */
export const UNOBSERVED = "\uffff unobserved";

/** The requirement that a key has some value. */
const PRESENT = "\uffff present";

interface Observing<Operation> {
  /** The effect, or undefined for a write that was refused. */
  readonly inner: Operation | undefined;
  /** Whether the operation leaves the key absent. */
  readonly clears: boolean;
  /** The state that the operation requires, or {@linkcode PRESENT}. */
  readonly requires: string | undefined;
}

/**
 * Returns a model in which a write requires the state that it observed.
 *
 * @param init a state of `model`, {@linkcode ABSENT} or {@linkcode UNOBSERVED}
 * @param found returns the only state that explains an operation's result
 * @param stateOf returns the state of a key that holds a value
 */
export function withObservations<Operation>(
  model: HistoryModel<string, Operation>,
  init: string,
  found: (operation: Operation) => string | undefined,
  stateOf: (value: unknown) => string,
): HistoryModel<string, Observing<Operation>> {
  const innerState = (state: string) => state === ABSENT ? model.init : state;
  const requirementOf = ({ observation, type }: Call): string | undefined => {
    const { seen, isRefused } = observation ?? {};
    if (seen === undefined || type === "fail" && !isRefused) return undefined;
    if (typeof seen === "object") return stateOf(seen.value);
    return seen === "absent" ? ABSENT : PRESENT;
  };
  const describeRequirement = (state: string): string => {
    if (state === PRESENT) return "found a value";
    return `found ${state === ABSENT ? "nothing" : state}`;
  };
  return {
    name: model.name,
    init,
    operation(call) {
      const inner = model.operation(call);
      const requires = requirementOf(call);
      if (inner === undefined && requires === undefined) return undefined;
      const written = call.f === "cas" && Array.isArray(call.input)
        ? call.input[1]
        : call.input;
      const clears = (written ?? null) === null && inner !== undefined &&
        model.result?.(inner) !== undefined;
      return { inner, clears, requires };
    },
    step(state, { inner, clears, requires }) {
      if (requires === PRESENT) {
        if (state === ABSENT) return undefined;
      } else if (requires !== undefined) {
        // An empty cell cannot distinguish an empty string from no value.
        const isEmpty = requires === ABSENT && state === stateOf("");
        if (state === UNOBSERVED) state = requires;
        else if (state !== requires && !isEmpty) return undefined;
      }
      if (inner === undefined) return state;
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
    isRead: ({ inner }) =>
      inner === undefined || (model.isRead?.(inner) ?? false),
    describe({ inner, clears, requires }) {
      if (clears && requires === PRESENT) return "removed a value";
      const effect = inner === undefined
        ? "changed nothing"
        : model.describe?.(inner) ?? "";
      return requires === undefined
        ? effect
        : `${describeRequirement(requires)} and ${effect}`;
    },
    describeState: (state) =>
      state === UNOBSERVED
        ? "the value is unknown"
        : model.describeState?.(innerState(state)) ?? state,
  };
}
