/**
 * Copies a program's values to JSON without running any of its code. A value
 * that JSON lacks becomes a marker in angle brackets, such as `"<NaN>"`.
 *
 * @module
 */
import { messageOf } from "@glomers/maelstrom/basics";
import { type PrivateField } from "../loader/loaded_program.ts";

export type SnapshotFields = Readonly<Record<string, unknown>>;

const MAX_DEPTH = 12;
const MAX_STRING = 500;
/** The number of values in a variable. Any further values are left out. */
const MAX_VALUES = 20_000;
/** The key or the marker that takes the place of the values left out. */
const MORE = "<more>";

/** The snapshots of sets. */
const sets = new WeakSet<object>();

export const isSetSnapshot = (list: object): boolean => sets.has(list);

export const markAsSet = (list: object): void => void sets.add(list);

export const isFields = (value: unknown): value is SnapshotFields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const fieldOf = (fields: unknown, key: string): unknown =>
  isFields(fields) && Object.hasOwn(fields, key) ? fields[key] : undefined;

/** Reads an own property, unless it has a getter. */
const dataOf = (object: object, key: PropertyKey): unknown =>
  Object.getOwnPropertyDescriptor(object, key)?.value;

const TypedArray = Object.getPrototypeOf(Uint8Array);

/** Takes snapshots. A part that has not changed is shared with the last one. */
export class Snapshots {
  /** The private fields of the program's own classes, by prototype. */
  readonly classes: WeakMap<object, readonly PrivateField[]> = new WeakMap();
  /** The target of each proxy, which is read instead of the proxy. */
  readonly proxyTargets: WeakMap<object, object> = new WeakMap();
  valuesRead = 0;
  #limit = 0;
  readonly #ancestors: object[] = [];

  ofVariables(
    values: ReadonlyMap<string, unknown>,
    previous: SnapshotFields,
  ): SnapshotFields {
    const entries: [string, unknown][] = [];
    for (const [name, value] of values) {
      this.#limit = this.valuesRead + MAX_VALUES;
      const copy = this.#field(value, fieldOf(previous, name));
      if (copy !== undefined) entries.push([name, copy]);
    }
    return Object.fromEntries(entries);
  }

  /** Omits a value that is not data, unless it replaces one that was shown. */
  #field(value: unknown, previous: unknown): unknown {
    return previous === undefined || value === undefined
      ? this.#copy(value, undefined)
      : this.#element(value, previous);
  }

  #element(value: unknown, previous: unknown): unknown {
    const copy = this.#copy(value, previous);
    return copy === undefined ? `<${typeof value}>` : copy;
  }

  /** Returns undefined for a value that is not data. */
  #copy(value: unknown, previous: unknown): unknown {
    this.valuesRead++;
    switch (typeof value) {
      case "boolean":
        return value;
      case "number":
        return Number.isFinite(value) ? value + 0 : `<${value}>`;
      case "string":
        return value.length <= MAX_STRING
          ? value
          : `${value.slice(0, MAX_STRING)}… (${value.length} characters)`;
      case "bigint":
        return `<${this.#copy(`${value}n`, undefined)}>`;
      case "symbol":
        return `<${String(value)}>`;
      case "object": {
        if (value === null) return null;
        const target = this.proxyTargets.get(value);
        if (target !== undefined) return this.#copy(target, previous);
        if (this.#ancestors.includes(value)) return "<cycle>";
        if (this.#ancestors.length === MAX_DEPTH) return MORE;
        this.#ancestors.push(value);
        try {
          return this.#object(value, previous);
        } catch (error) {
          // Examples are a detached buffer and a revoked proxy.
          return `<unreadable: ${messageOf(error)}>`;
        } finally {
          this.#ancestors.pop();
        }
      }
      default:
        return undefined;
    }
  }

  #object(value: object, previous: unknown): unknown {
    if (Array.isArray(value)) return this.#list(elementsOf(value), previous);
    const prototype = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) {
      return this.#record(value, [], previous);
    }
    if (value instanceof Map) return this.#map(value, previous);
    if (value instanceof Set) {
      return this.#list(Set.prototype.values.call(value), previous, true);
    }
    if (value instanceof TypedArray) {
      return this.#list(TypedArray.prototype.values.call(value), previous);
    }
    if (value instanceof Date) {
      const isValid = !Number.isNaN(Date.prototype.getTime.call(value));
      return `<${isValid ? Date.prototype.toISOString.call(value) : "NaN"}>`;
    }
    if (value instanceof Error) {
      return `<error: ${this.#copy(dataOf(value, "message"), undefined)}>`;
    }
    // Instances of other classes belong to the library or to the runtime.
    if (!this.classes.has(prototype)) return undefined;
    return this.#record(value, this.#privateFields(value), previous);
  }

  #privateFields(instance: object): [string, unknown][] {
    const entries: [string, unknown][] = [];
    let prototype = Object.getPrototypeOf(instance);
    for (; prototype !== null; prototype = Object.getPrototypeOf(prototype)) {
      for (const [name, read] of this.classes.get(prototype) ?? []) {
        if (entries.some(([other]) => other === name)) continue;
        entries.push([name, read(instance)]);
      }
    }
    return entries;
  }

  #list(
    elements: Iterable<unknown>,
    previous: unknown,
    isSet = false,
  ): readonly unknown[] {
    const old = Array.isArray(previous) ? previous : undefined;
    const list: unknown[] = [];
    let isSame = true;
    for (const element of elements) {
      const before = old?.[list.length];
      const isFull = this.valuesRead >= this.#limit;
      const copy = isFull ? MORE : this.#element(element, before);
      isSame &&= copy === before;
      list.push(copy);
      if (isFull) break;
    }
    if (isSame && old?.length === list.length && sets.has(old) === isSet) {
      return old;
    }
    if (isSet) markAsSet(list);
    return list;
  }

  #map(map: Map<unknown, unknown>, previous: unknown): SnapshotFields {
    const entries = new Map<string, unknown>();
    for (const [key, value] of Map.prototype.entries.call(map)) {
      if (this.valuesRead >= this.#limit) {
        entries.set(MORE, MORE);
        break;
      }
      const text = typeof key === "string" ? key : this.#keyText(key);
      // Different keys, such as 1 and "1", can have the same text.
      const name = entries.has(text) ? `${text} (${entries.size + 1})` : text;
      entries.set(name, this.#element(value, fieldOf(previous, name)));
    }
    return fieldsOf([...entries], previous);
  }

  #keyText(key: unknown): string {
    const copy = this.#element(key, undefined);
    return typeof copy === "object" ? JSON.stringify(copy) : `${copy}`;
  }

  #record(
    object: object,
    privateFields: readonly [string, unknown][],
    previous: unknown,
  ): SnapshotFields | undefined {
    const keys = Object.keys(object);
    const count = keys.length + privateFields.length;
    const entries: [string, unknown][] = [];
    let hasCode = false;
    for (let index = 0; index < count; index++) {
      if (this.valuesRead >= this.#limit) {
        entries.push([MORE, MORE]);
        break;
      }
      const field = index < keys.length
        ? undefined
        : privateFields[index - keys.length];
      const key = field ? field[0] : keys[index];
      const value = field ? field[1] : dataOf(object, key);
      if (key === "test" && isShape(object)) return undefined;
      const copy = this.#field(value, fieldOf(previous, key));
      if (copy !== undefined) entries.push([key, copy]);
      else hasCode ||= value !== undefined;
    }
    const isOnlyCode = hasCode && entries.length === 0;
    return isOnlyCode && previous === undefined
      ? undefined
      : fieldsOf(entries, previous);
  }
}

function* elementsOf(array: readonly unknown[]): Iterable<unknown> {
  for (let index = 0; index < array.length; index++) yield dataOf(array, index);
}

const isShape = (object: object): boolean =>
  typeof dataOf(object, "test") === "function" &&
  Object.hasOwn(object, "expected");

/** Returns the previous fields if they have the same entries. */
function fieldsOf(
  entries: [string, unknown][],
  previous: unknown,
): SnapshotFields {
  const isSame = isFields(previous) &&
    entries.every(([key, value]) => previous[key] === value) &&
    Object.keys(previous).length === entries.length;
  return isSame ? previous : Object.fromEntries(entries);
}
