/**
 * Computes and applies the changes between snapshots of a node's variables.
 *
 * In a list, the index of a removed element refers to the list before the step,
 * and the index of an added element refers to the list after it.
 *
 * @module
 */
import {
  fieldOf,
  isFields,
  isSetSnapshot,
  markAsSet,
  type SnapshotFields,
} from "./snapshots.ts";
import { type StateStep, type VariableChange } from "./state_steps.ts";

type Path = VariableChange["path"];
type List = readonly unknown[];

/** Returns the smallest parts in which two snapshots differ. */
export function changesBetween(
  before: unknown,
  after: unknown,
  path: Path = [],
): VariableChange[] {
  if (before === after) return [];
  if (before === undefined) return [withSets({ path, after })];
  if (after === undefined) return [withSets({ path, before })];
  if (Array.isArray(before) && Array.isArray(after)) {
    return listChanges(before, after, path);
  }
  if (!isFields(before) || !isFields(after)) {
    return [withSets({ path, before, after })];
  }
  const changes: VariableChange[] = [];
  for (const key of Object.keys(after)) {
    const old = fieldOf(before, key);
    if (old === after[key]) continue;
    for (const change of changesBetween(old, after[key], [...path, key])) {
      changes.push(change);
    }
  }
  for (const key of Object.keys(before)) {
    if (Object.hasOwn(after, key)) continue;
    changes.push(withSets({ path: [...path, key], before: before[key] }));
  }
  return changes;
}

/** Records which lists of a change are sets, because JSON does not. */
function withSets(change: VariableChange, parent?: List): VariableChange {
  const sets: Path[] = parent && isSetSnapshot(parent)
    ? [change.path.slice(0, -1)]
    : [];
  const visit = (value: unknown, path: Path): void => {
    if (typeof value !== "object" || value === null) return;
    if (isSetSnapshot(value)) sets.push(path);
    for (const [key, part] of Object.entries(value)) {
      if (typeof part === "object") visit(part, [...path, key]);
    }
  };
  visit(change.before, change.path);
  visit(change.after, change.path);
  return sets.length > 0 ? { ...change, sets } : change;
}

const isEqual = (a: unknown, b: unknown): boolean =>
  a === b || typeof a === "object" && JSON.stringify(a) === JSON.stringify(b);

function listChanges(before: List, after: List, path: Path): VariableChange[] {
  let start = 0, oldEnd = before.length, newEnd = after.length;
  const hasBoth = () => start < oldEnd && start < newEnd;
  while (hasBoth() && isEqual(before[start], after[start])) start++;
  while (hasBoth() && isEqual(before[oldEnd - 1], after[newEnd - 1])) {
    oldEnd--;
    newEnd--;
  }
  const changes: VariableChange[][] = [];
  for (; hasBoth() && !isSetSnapshot(after); start++) {
    changes.push(changesBetween(before[start], after[start], [...path, start]));
  }
  // A set keeps the order of its elements, and adds new ones at the end.
  let next = start;
  for (let index = start; index < oldEnd; index++) {
    if (next < newEnd && isEqual(before[index], after[next])) next++;
    else {
      const removal = { path: [...path, index], before: before[index] };
      changes.push([withSets(removal, before)]);
    }
  }
  for (; next < newEnd; next++) {
    changes.push([
      withSets({ path: [...path, next], after: after[next] }, after),
    ]);
  }
  return changes.flat();
}

/**
 * Returns a node's variables after the first `count` steps of a run. The count
 * includes the steps of all nodes.
 */
export function stateAt(
  steps: readonly StateStep[],
  node: string,
  count: number,
): Record<string, unknown> {
  const own = steps.slice(0, Math.max(0, count))
    .filter((step) => step.node === node);
  const start = own.findLastIndex(({ event }) => event === "start");
  const state = {};
  for (const { changes } of own.slice(Math.max(0, start))) {
    const removals = changes.filter(({ after }) => after === undefined);
    const others = changes.filter(({ after }) => after !== undefined);
    for (const change of [...removals.reverse(), ...others]) {
      apply(state, change);
    }
    for (const path of others.flatMap(({ sets = [] }) => sets)) {
      const list = partAt(state, path);
      if (Array.isArray(list)) markAsSet(list);
    }
  }
  return state;
}

/** Returns the part of a node's variables at a path, if it exists. */
export const partAt = (state: SnapshotFields, path: Path): unknown =>
  path.reduce<unknown>(
    (part, key) =>
      Array.isArray(part) ? part[Number(key)] : fieldOf(part, `${key}`),
    state,
  );

function apply(
  state: SnapshotFields,
  { path, before, after }: VariableChange,
): void {
  const parent = partAt(state, path.slice(0, -1));
  const key = path[path.length - 1];
  const value = typeof after === "object" ? structuredClone(after) : after;
  if (Array.isArray(parent)) {
    const added = after === undefined ? [] : [value];
    parent.splice(Number(key), before === undefined ? 0 : 1, ...added);
  } else if (!isFields(parent)) {
    throw new RangeError(
      `The steps change ${path.join(".")} before it exists.`,
    );
  } else if (after === undefined) Reflect.deleteProperty(parent, key);
  else {
    // An assignment to `__proto__` would not create a field.
    const access = { enumerable: true, writable: true, configurable: true };
    Object.defineProperty(parent, key, { value, ...access });
  }
}
