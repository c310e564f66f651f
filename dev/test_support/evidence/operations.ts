/**
 * Reduces the operations on registers, sets and lists to reads and writes.
 *
 * @module
 */
import { type Op } from "@glomers/checkers/history";
import { isFault, type Recorded } from "./recorded.ts";

/** A read or a write of one key. */
export interface Access {
  readonly key: unknown;
  readonly value: unknown;
  /** Whether a write adds an element instead of replacing the value. */
  readonly isElement?: boolean;
}

interface Accesses {
  readonly reads: readonly Access[];
  readonly writes: readonly Access[];
}

/** An operation, with the indices of its invocation and completion. */
export interface Operation extends Accesses {
  readonly begin: number;
  readonly end: number;
  readonly isOk: boolean;
  /** Whether the reads and writes describe the whole operation. */
  readonly isUnderstood: boolean;
}

/** @param isKeyed whether the values of single operations are `[key, value]` */
export function operationsOf(
  { history, counterparts }: Recorded,
  isKeyed: boolean,
): Operation[] {
  return history.filter((event) => event.type === "invoke" && !isFault(event))
    .map((invoke) => {
      const complete = counterparts.get(invoke.index);
      const isOk = complete?.type === "ok";
      const requested = accessesOf(invoke, isKeyed);
      const returned = isOk ? accessesOf(complete, isKeyed) : undefined;
      return {
        begin: invoke.index,
        end: complete?.index ?? Infinity,
        isOk,
        isUnderstood: requested !== undefined,
        reads: foundNoKey(complete)
          ? (requested?.reads ?? []).map(({ key }) => ({ key, value: null }))
          : returned?.reads ?? [],
        writes: requested?.writes ?? [],
      };
    });
}

const KEY_DOES_NOT_EXIST: readonly unknown[] = [20, "key-does-not-exist"];

/** Checks whether an operation failed because its key had no value. */
function foundNoKey(complete: Op | undefined): boolean {
  return complete?.type === "fail" &&
    KEY_DOES_NOT_EXIST.includes([complete.error].flat()[0]);
}

function accessesOf(event: Op, isKeyed: boolean): Accesses | undefined {
  const parts = Array.isArray(event.value) ? event.value : undefined;
  if (event.f === "txn") return parts && transactionAccesses(parts);
  const [key, value] = isKeyed && parts ? parts : [undefined, event.value];
  switch (event.f) {
    case "read":
    case "get":
      return { reads: [{ key, value }], writes: [] };
    case "write":
    case "put":
      return { reads: [], writes: [{ key, value }] };
    case "add":
    case "broadcast":
      return { reads: [], writes: [{ key, value, isElement: true }] };
    case "cas":
      return {
        reads: [{ key, value: value?.[0] }],
        writes: [{ key, value: value?.[1] }],
      };
    default:
      return undefined;
  }
}

function transactionAccesses(
  parts: readonly unknown[][],
): Accesses | undefined {
  const reads: Access[] = [];
  const writes: Access[] = [];
  for (const [f, key, value] of parts) {
    if (f === "r") reads.push({ key, value });
    else if (f === "w") writes.push({ key, value });
    else if (f === "append") writes.push({ key, value, isElement: true });
    else return undefined;
  }
  return { reads, writes };
}
