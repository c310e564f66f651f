/**
 * Checks that data crosses between releases. The workloads' checkers cannot do
 * so, because they allow stale reads, and some allow a kill to lose data.
 *
 * @module
 */
import { type History, type Op } from "@glomers/checkers/history";
import { type UpgradePlan, upgradeTime } from "./upgrade_plan.ts";

/** The age in ms from which a write must survive the restart of its node. */
const REPLICATION_TIME = 5000;

/** Returns the names of the data that an operation wrote or read. */
type Extractor = (op: Op) => string[];

interface DataModel {
  /** Checks whether a read reflects at least one of some operations. */
  sees(ops: readonly Op[], history: History): (read: Op) => boolean;
  /** The data that final reads must have, unless the checker requires it. */
  readonly lasting?: { readonly written: Extractor; readonly read: Extractor };
}

const byName = (written: Extractor, read: Extractor): DataModel => ({
  sees(ops) {
    const names = new Set(ops.flatMap(written));
    return (op) => read(op).some((name) => names.has(name));
  },
});

const added: Extractor = ({ f, value }) => f === "read" ? [] : [`${value}`];
const elements: Extractor = ({ f, value }) =>
  f === "read" ? (value as unknown[]).map(String) : [];

const set: DataModel = {
  ...byName(added, elements),
  lasting: { written: added, read: elements },
};

type MicroOp = [f: string, key: unknown, value: unknown];

const microOps = ({ value }: Op, kind: string): MicroOp[] =>
  (value as MicroOp[]).filter(([f, , value]) => f === kind && value !== null);

const keys = (kind: string): Extractor => (op) =>
  microOps(op, kind).map(([, key]) => `key ${key}`);

const entries = (kind: string): Extractor => (op) =>
  microOps(op, kind).flatMap(([, key, values]) =>
    [values].flat().map((value) => `${value} of key ${key}`)
  );

const sent: Extractor = (op) =>
  op.f === "send"
    ? microOps(op, "send").map(([, key, record]) => `${key} ${record}`)
    : [];

const polled: Extractor = ({ f, value }) => {
  if (f !== "poll") return [];
  const [[, logs]] = value as [[string, Record<string, unknown[]>]];
  return Object.entries(logs).flatMap(([key, records]) =>
    records.map((record) => `${key} ${record}`)
  );
};

const register = (kind: string): Extractor => ({ f, value }) =>
  f === kind ? [`${value}`] : [];

const sumUntil = (ops: readonly Op[], time: number): number =>
  ops.filter((op) => op.f === "add" && op.time <= time)
    .reduce((sum, { value }) => sum + Number(value), 0);

/** A read reflects some adds if all other adds cannot account for its value. */
const counter: DataModel = {
  sees(ops, history) {
    const invoked = history.filter(({ type }) => type === "invoke");
    return ({ f, value, time }) =>
      f === "read" &&
      Number(value) > sumUntil(invoked, time) - sumUntil(ops, time);
  },
};

/** The model of each workload, or null if replies do not reveal the writer. */
const models: Readonly<Record<string, DataModel | null>> = {
  "echo": null,
  "unique-ids": null,
  "pn-counter": null,
  "g-counter": counter,
  "broadcast": set,
  "g-set": set,
  "kafka": byName(sent, polled),
  // Values repeat, but linearizability already rules out stale reads.
  "lin-kv": byName(register("write"), register("read")),
  "txn-list-append": {
    ...byName(entries("append"), entries("r")),
    lasting: { written: entries("append"), read: entries("r") },
  },
  "txn-rw-register": {
    ...byName(entries("w"), entries("r")),
    // Values are overwritten, but the workload soon retires each key.
    lasting: { written: keys("w"), read: keys("r") },
  },
};

export interface DataProblem {
  readonly kind: "not-replicated" | "lost";
  readonly text: string;
}

/** Checks a run that had no outages other than those of its plan. */
export function findDataProblems(
  workload: string,
  history: History,
  plan: UpgradePlan,
): DataProblem[] {
  const model = models[workload];
  if (model === undefined) throw new Error(`Add ${workload} to \`models\`.`);
  if (model === null) return [];
  return [
    ...findUnreplicated(model, history, plan),
    ...findLost(model, history, plan),
  ];
}

const timeInMs = ({ time }: Op): number => time / 1e6;

const successesOf = (history: History): Op[] =>
  history.filter(({ type, node }) => type === "ok" && node !== undefined);

const nodesOf = (history: History): string[] => [
  ...new Set(history.flatMap(({ node }) => node ?? [])),
];

/** Requires every node to read new data of the other release in each stage. */
function* findUnreplicated(
  model: DataModel,
  history: History,
  { stages }: UpgradePlan,
): Generator<DataProblem> {
  const nodes = nodesOf(history);
  for (const { start, end, upgraded } of stages) {
    const ops = successesOf(history)
      .filter((op) => start < timeInMs(op) && timeInMs(op) < end);
    for (const reader of nodes) {
      const writers = nodes
        .filter((id) => upgraded.includes(id) !== upgraded.includes(reader));
      if (writers.length === 0) continue;
      const writes = ops.filter(({ node }) => writers.includes(node!));
      const reads = ops.filter(({ node }) => node === reader);
      if (reads.some(model.sees(writes, history))) continue;
      yield {
        kind: "not-replicated",
        text:
          `With ${upgraded} upgraded, ${reader} read no write of ${writers}.`,
      };
    }
  }
}

/** Requires every node to end with all writes that had time to replicate. */
function* findLost(
  { lasting }: DataModel,
  history: History,
  plan: UpgradePlan,
): Generator<DataProblem> {
  if (lasting === undefined) return;
  const ops = successesOf(history);
  const isAtRisk = (op: Op): boolean => {
    const timeLeft = upgradeTime(plan, op.node!) - timeInMs(op);
    return 0 <= timeLeft && timeLeft < REPLICATION_TIME;
  };
  const expected = ops.filter((op) => !isAtRisk(op)).flatMap(lasting.written);
  for (const reader of nodesOf(history)) {
    const reads = ops.filter(({ node, final }) => node === reader && final);
    const found = new Set(reads.flatMap(lasting.read));
    const lost = [...new Set(expected).difference(found)];
    if (lost.length === 0) continue;
    yield {
      kind: "lost",
      text: `${reader} lacks ${lost.length} items at the end, such as ${
        lost[0]
      }.`,
    };
  }
}
