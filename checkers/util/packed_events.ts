/**
 * Saves memory in long histories whose values are nested lists, as in the Kafka
 * workload. A packed event stores its value as JSON text and parses that text
 * whenever the value is read.
 *
 * @module
 */
import { packJson } from "./packed_json.ts";

type Fields = Readonly<Record<string, unknown>>;

/**
 * The number of events at the start of a history that are not packed. Packing
 * costs time, which a short history has no reason to spend.
 */
const UNPACKED_EVENTS = 50_000;
/**
 * The number of recent texts that are remembered, so that events share them.
 */
const SHARED_TEXTS = 1024;

/**
 * An event with a packed value. `value` is an enumerable property of the event
 * itself, so the event can be copied and serialized like a plain object.
 */
class PackedEvent {
  static readonly #VALUE: PropertyDescriptor = {
    enumerable: true,
    get(this: PackedEvent): unknown {
      return JSON.parse(this.#text);
    },
  };

  [field: string]: unknown;
  readonly #text: string;

  constructor(event: Fields, text: string) {
    this.#text = text;
    for (const field in event) {
      if (field !== "value") this[field] = event[field];
      else Object.defineProperty(this, field, PackedEvent.#VALUE);
    }
  }

  /** Returns the text of a packed event's value, or undefined for any other. */
  static textOf(event: object): string | undefined {
    return #text in event ? event.#text : undefined;
  }
}

/** Checks whether an event is packed and its value begins with a list. */
export function isPackedListOfLists(event: object): boolean {
  return PackedEvent.textOf(event)?.startsWith("[[") ?? false;
}

/**
 * Returns a copy of an event with some fields set, without unpacking its value.
 *
 * @param fields the fields to set, which must not include `value`
 */
export function withFields(event: Fields, fields: Fields): Fields {
  const text = PackedEvent.textOf(event);
  const copy = text === undefined ? { ...event } : new PackedEvent(event, text);
  return Object.assign(copy, fields);
}

/** Packs the events of one history, which must be passed in order. */
export class EventPacker {
  #texts = new Map<string, string>();
  #count = 0;

  /** @param unpacked the number of initial events to leave as they are */
  constructor(private readonly unpacked: number = UNPACKED_EVENTS) {}

  /** Returns an event with the same fields, packed if that saves memory. */
  pack<Event extends Fields>(event: Event): Event {
    this.#count++;
    const { value } = event;
    const isPackable = this.#count > this.unpacked && Array.isArray(value) &&
      !Object.hasOwn(event, "__proto__");
    const text = isPackable ? packJson(value) : undefined;
    if (text === undefined) return event;
    if (this.#texts.size === SHARED_TEXTS) this.#texts = new Map();
    const shared = this.#texts.getOrInsert(text, text);
    return new PackedEvent(event, shared) as Fields as Event;
  }
}
