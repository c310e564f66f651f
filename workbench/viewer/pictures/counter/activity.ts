/**
 * Describes what each node of a counter is doing at a point in time. @module
 */
import {
  amountOf,
  isCount,
  StoreLog,
  type StoreRequest,
} from "@glomers/analysis/queries";
import { Spans } from "../../diagram/operations/spans.ts";
import { ClusterStates } from "../../ring/state.ts";
import { type Operation, ROUNDING, type RunDocument } from "@glomers/analysis";
import { RevealedReplicas } from "../parts/revealed.ts";
import { byTime, latestAt, type TimelineItem } from "../parts/timeline.ts";
import { keyText, valueText } from "../parts/value_text.ts";
import { isStale } from "./stores.ts";

/** A value at a node, with a label that states how the value is known. */
export interface CounterReading {
  readonly source: "store" | "revealed" | "client";
  readonly label: string;
  readonly value: string;
  readonly isStale: boolean;
}

export interface Activity {
  readonly node: string;
  /** The request in progress, such as `add 3`, or the node's condition. */
  readonly status: string;
  readonly isBusy: boolean;
  readonly reading?: CounterReading;
  /** The sum that the node computed and sent, such as `17 + 3 = 20`. */
  readonly calculation?: string;
}

interface ClientRead extends TimelineItem {
  readonly node?: string;
  readonly value: unknown;
  readonly operation: Operation;
}

/** Formats a sum, such as `17 + 1 − 3`. */
export function formatSum([first, ...rest]: readonly number[]): string {
  const terms = rest.map((term) => term < 0 ? `− ${-term}` : `+ ${term}`);
  return [first, ...terms].join(" ");
}

export class Activities {
  readonly #operations: readonly Operation[];
  readonly #spans: Spans;
  readonly #clientReads: ReadonlyMap<string | undefined, ClientRead[]>;
  readonly #revealed: RevealedReplicas;

  /** @param namesKeys whether a read's label includes the key */
  constructor(
    private readonly run: RunDocument,
    private readonly namesKeys: boolean,
  ) {
    this.#operations = run.operations.toSorted((a, b) => a.start - b.start);
    this.#spans = new Spans(
      Float64Array.from(this.#operations, ({ start }) => start),
      Float64Array.from(this.#operations, ({ end }) => end ?? Infinity),
    );
    const reads = run.operations
      .filter(({ f, type }) => f === "read" && type === "ok")
      .map((operation) => ({
        node: operation.node,
        time: operation.end ?? operation.start,
        value: operation.result,
        operation,
      }));
    this.#clientReads = Map.groupBy(reads.sort(byTime), ({ node }) => node);
    this.#revealed = new RevealedReplicas(run);
  }

  at(time: number): Activity[] {
    const pending = new Map<string | undefined, Operation[]>();
    this.#spans.visit({ start: time, end: time }, (i) => {
      const operation = this.#operations[i];
      if ((operation.end ?? Infinity) <= time) return;
      pending.getOrInsert(operation.node, []).push(operation);
    });
    const { nodes } = ClusterStates.of(this.run).at(time);
    return this.run.nodes.map((node) => {
      const condition = nodes.get(node)?.is ?? "up";
      if (condition === "down") return { node, status: "down", isBusy: false };
      const activity = this.#activity(node, pending.get(node) ?? [], time);
      return condition === "paused"
        ? { ...activity, status: "paused", isBusy: false }
        : activity;
    });
  }

  #activity(node: string, pending: Operation[], time: number): Activity {
    const operation = pending.find(({ f }) => f === "add") ?? pending.at(0);
    const known = this.#knownSum(node, time);
    if (operation === undefined) {
      return { node, status: "idle", isBusy: false, reading: known };
    }
    const { f, value } = operation;
    const request = f === "add" ? `add ${valueText(value)}` : keyText(f);
    const others = pending.length - 1;
    const status = others > 0 ? `${request}, ${others} more` : request;
    const log = StoreLog.of(this.run);
    const read = log.readsDuring(operation)
      .findLast(({ reply }) => reply.ended <= time + ROUNDING);
    if (read === undefined) {
      return { node, status, isBusy: true, reading: known };
    }
    return {
      node,
      status,
      isBusy: true,
      reading: {
        source: "store",
        label: this.namesKeys ? `read ${keyText(read.key)}:` : "read",
        value: valueText(read.value),
        isStale: isStale(read),
      },
      calculation: calculationOf(operation, read, log.during(operation), time),
    };
  }

  /** Returns the sum that a node revealed, or else the last one it returned. */
  #knownSum(node: string, time: number): CounterReading | undefined {
    if (this.#revealed.covers(node, time)) {
      const totals = this.#revealed.valuesAt(node, time);
      if (totals.every(isCount)) {
        const value = valueText(totals.reduce((a, b) => a + b, 0));
        return { source: "revealed", label: "holds", value, isStale: false };
      }
    }
    const read = latestAt(this.#clientReads.get(node), time);
    return read && {
      source: "client",
      label: "client saw",
      value: valueText(read.value),
      isStale: StoreLog.of(this.run).readsDuring(read.operation).some(
        (stored) => stored.value === read.value && isStale(stored),
      ),
    };
  }
}

/**
 * Returns an add's arithmetic, if the node has sent the result to the store.
 */
function calculationOf(
  { f, value: delta }: Operation,
  read: StoreRequest,
  requests: readonly StoreRequest[],
  time: number,
): string | undefined {
  if (f !== "add" || !isCount(delta)) return undefined;
  const base = amountOf(read.value);
  const isSent = requests.some(({ type, location, request, value }) =>
    type !== "read" && location === read.location &&
    request.id > read.reply.id && request.sent <= time + ROUNDING &&
    value === base + delta
  );
  return isSent ? `${formatSum([base, delta])} = ${base + delta}` : undefined;
}
