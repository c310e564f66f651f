/** Looks up the keys and values that nodes revealed. @module */
import { type RunDocument } from "@glomers/analysis";
import { latestAt, type TimelineItem } from "./timeline.ts";

interface Version extends TimelineItem {
  readonly value: unknown;
}

interface Incarnation extends TimelineItem {
  /** The versions of each key, by the key's JSON. */
  readonly keys: Map<string, Version[]>;
}

export class RevealedReplicas {
  readonly #incarnations = new Map<string, Incarnation[]>();
  /** The time at which the recording ended early, if it did. */
  readonly #end: number;

  constructor({ replicas = [], logs = [] }: RunDocument) {
    // A damaged line in a stored recording ends it with a log's stop record.
    this.#end = logs.find((record) => "stopped" in record)?.time ?? Infinity;
    for (const record of replicas) {
      const { time, replica, event, values } = record;
      const incarnations = this.#incarnations.getOrInsert(replica, []);
      if (event === "stop") this.#end = Math.min(this.#end, time);
      if (event === "start") incarnations.push({ time, keys: new Map() });
      for (const [key, value] of values) {
        incarnations.at(-1)?.keys.getOrInsert(key, []).push({ time, value });
      }
    }
  }

  /** Returns whether the node's state is known at a time. */
  covers(node: string, time: number): boolean {
    return time < this.#end && this.#incarnationAt(node, time) !== undefined;
  }

  /** Returns the value of a key, or undefined if the node has none. */
  valueAt(node: string, key: string, time: number): unknown {
    return latestAt(this.#incarnationAt(node, time)?.keys.get(key), time)
      ?.value;
  }

  /** Returns the values of all keys that the node has. */
  valuesAt(node: string, time: number): unknown[] {
    const keys = this.#incarnationAt(node, time)?.keys.values() ?? [];
    return [...keys].flatMap((versions) => latestAt(versions, time) ?? [])
      .map(({ value }) => value);
  }

  #incarnationAt(node: string, time: number): Incarnation | undefined {
    return latestAt(this.#incarnations.get(node), time);
  }
}
