/**
 * Defines the anomalies that each consistency model prohibits, and the
 * implications between models. The tables follow Elle, which is based on Adya
 * (Weak Consistency, MIT 1999), Bailis et al. (Highly Available Transactions,
 * VLDB 2014), Cerone et al. (A Framework for Transactional Consistency Models,
 * CONCUR 2015) and others.
 *
 * https://github.com/jepsen-io/elle, https://jepsen.io/consistency
 *
 * @module
 */

type Relation = Readonly<Record<string, readonly string[]>>;

/** The canonical name for each alias of a model. */
const canonicalNames: Readonly<Record<string, string>> = {
  "consistent-view": "PL-2+",
  "conflict-serializable": "PL-3",
  "cursor-stability": "PL-CS",
  "forward-consistent-view": "PL-FCV",
  "monotonic-snapshot-read": "PL-MSR",
  "monotonic-view": "PL-2L",
  "read-committed": "PL-2",
  "read-uncommitted": "PL-1",
  "repeatable-read": "PL-2.99",
  "serializable": "PL-3",
  "snapshot-isolation": "PL-SI",
  "strict-serializable": "PL-SS",
  "strong-serializable": "PL-SS",
  "update-serializable": "PL-3U",
  "strong-session-read-uncommitted": "strong-session-PL-1",
  "strong-session-read-committed": "strong-session-PL-2",
  "strong-read-uncommitted": "strong-PL-1",
  "strong-read-committed": "strong-PL-2",
};

/**
 * Maps each model that clients cannot distinguish from another model to that
 * other model. A history determines the version order only where clients
 * observed it, so every view-serializable history (Bernstein et al.,
 * Concurrency Control and Recovery in Database Systems, 1987) can also be
 * interpreted as conflict-serializable. Clients also cannot observe the number
 * of replicas, which matters for 1SR, or the database's internal start
 * timestamps, which matter for PL-FCV.
 */
const indistinguishable: Readonly<Record<string, string>> = {
  "1SR": "PL-3",
  "PL-FCV": "PL-2+",
  "session-serializable": "strong-session-serializable",
  "view-serializable": "PL-3",
};

const friendlyNames: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    Object.entries(canonicalNames).map(([name, canonical]) => [
      canonical,
      name,
    ]),
  ),
  "PL-3": "serializable",
  "PL-SS": "strong-serializable",
};

/** Returns the canonical name of a model, which is often Adya's name. */
export function canonical(model: string): string {
  const name = canonicalNames[model] ?? model;
  return indistinguishable[name] ?? name;
}
/** Returns the name under which a model is displayed. */
export const friendly = (model: string): string =>
  friendlyNames[model] ?? model;

/** The models that each model directly implies. */
const weakerModels: Relation = {
  "causal-cerone": ["read-atomic"],
  "PL-2+": ["PL-CS", "PL-2L"],
  "PL-3": [
    "PL-2.99",
    "PL-3U",
    "PL-SI",
  ],
  "PL-CS": ["PL-2"],
  "PL-FCV": ["PL-2+"],
  "PL-2": ["PL-1"],
  "PL-3U": ["PL-FCV"],
  "monotonic-atomic-view": ["PL-2"],
  "PL-2L": ["PL-2"],
  "PL-MSR": ["PL-2"],
  "parallel-snapshot-isolation": ["causal-cerone", "update-atomic"],
  "prefix": ["causal-cerone"],
  "read-atomic": ["monotonic-atomic-view"],
  "PL-2.99": ["PL-CS", "monotonic-atomic-view"],
  "update-atomic": ["read-atomic"],
  "PL-SI": [
    "PL-FCV",
    "monotonic-atomic-view",
    "PL-MSR",
    "parallel-snapshot-isolation",
    "prefix",
  ],
  "PL-SS": [
    "PL-3",
    "linearizable",
    "PL-SI",
    "strong-snapshot-isolation",
    "strong-session-serializable",
  ],
  "strong-session-PL-1": ["PL-1"],
  "strong-session-PL-2": ["PL-2", "strong-session-PL-1"],
  "strong-PL-1": ["strong-session-PL-1"],
  "strong-PL-2": ["strong-session-PL-2", "strong-PL-1"],
  "strong-session-serializable": [
    "PL-3",
    "strong-session-snapshot-isolation",
  ],
  "strong-session-snapshot-isolation": ["PL-SI", "strong-session-PL-2"],
  "strong-snapshot-isolation": [
    "strong-session-snapshot-isolation",
    "strong-PL-2",
  ],
  "linearizable": ["sequential"],
  "sequential": ["causal"],
  "causal": ["writes-follow-reads", "PRAM"],
  "PRAM": ["monotonic-reads", "monotonic-writes", "read-your-writes"],
};

/**
 * Implications that are missing from Elle's tables. Transactional causal
 * consistency and the models with session order follow Biswas and Enea (On the
 * Complexity of Checking Transactional Consistency, OOPSLA 2019). Strong
 * partition serializability follows Abadi (Correctness Anomalies Under
 * Serializable Isolation, 2019). It requires a serial order that respects real
 * time between transactions that share a partition. Here, each key is a
 * partition.
 */
const weakerBeyondElle: Relation = {
  "PL-SS": ["strong-partition-serializable"],
  "strong-partition-serializable": ["PL-3"],
  "strong-session-monotonic-atomic-view": [
    "monotonic-atomic-view",
    "strong-session-PL-2",
  ],
  "strong-session-read-atomic": [
    "read-atomic",
    "strong-session-monotonic-atomic-view",
  ],
  "causal": ["causal-cerone", "strong-session-read-atomic"],
  // Cerone and Gotsman, Analysing Snapshot Isolation, PODC 2016.
  "parallel-snapshot-isolation": ["PL-2+"],
  "strong-session-snapshot-isolation": ["causal"],
  "strong-session-serializable": ["sequential"],
};

/**
 * The anomalies that each model prohibits in addition to those of weaker
 * models.
 */
const directlyProhibited: Relation = {
  // Elle cannot distinguish causal-cerone from read-atomic, or
  // monotonic-atomic-view from read-committed.
  "causal-cerone": ["internal", "G1a", "causality-violation"],
  "monotonic-atomic-view": ["observed-transaction-vanishes"],
  "PL-CS": ["G1", "G-cursor", "lost-update"],
  "PL-2L": ["G1", "G-monotonic"],
  "PL-MSR": ["G1", "G-MSR"],
  "PL-2+": ["G1", "G-single"],
  "PL-FCV": ["G1", "G-SIb"],
  "parallel-snapshot-isolation": ["internal", "G1a"],
  "PL-3": ["G1", "G2", "internal", "predicate-read-miss"],
  "PL-2": ["G1"],
  // No version order can explain the anomalies listed after G0. Elle does not
  // check for reordered-appends.
  "PL-1": [
    "G0",
    "duplicate-elements",
    "cyclic-versions",
    "garbage-read",
    "reordered-appends",
  ],
  "prefix": ["internal", "G1a"],
  "PL-SI": ["internal", "G1", "G-SI", "G-nonadjacent"],
  "read-atomic": ["internal", "G1a", "future-read", "fractured-read"],
  "read-your-writes": ["missing-your-writes"],
  "monotonic-reads": ["non-monotonic-reads"],
  "PL-2.99": ["G1", "G2-item", "lost-update", "missed-own-write"],
  "update-atomic": ["lost-update"],
  "PL-SS": ["G1", "G1c-realtime", "G2-realtime"],
  "strong-session-PL-1": ["G0-process"],
  "strong-session-PL-2": ["G1c-process"],
  "strong-PL-1": ["G0-realtime"],
  "strong-PL-2": ["G1c-realtime"],
  "strong-session-snapshot-isolation": [
    "internal",
    "G1-process",
    "G-nonadjacent-process",
  ],
  "strong-snapshot-isolation": [
    "internal",
    "G1-realtime",
    "G-nonadjacent-realtime",
  ],
  "strong-session-serializable": ["G1-process", "G2-process"],
  "strong-partition-serializable": ["G1c-key-realtime", "G2-key-realtime"],
  "PL-3U": ["G1", "G-update"],
  "strong-session-monotonic-atomic-view": [
    "observed-transaction-vanishes-process",
    "missed-own-write",
  ],
  "strong-session-read-atomic": ["fractured-read-process"],
  "causal": ["causality-violation-process"],
  "PRAM": ["session-order-violation"],
  "linearizable": ["realtime-order-violation"],
  "sequential": ["program-order-violation"],
};

/** The anomalies that each anomaly directly implies. */
const impliedAnomalies: Relation = {
  ...cycleImplications("G0", ["G1c"]),
  "G1a": ["G1"],
  "G1b": ["G1"],
  "G1c": ["G1", "G1c-process", "G1c-key-realtime"],
  "G1c-key-realtime": ["G1c-realtime"],
  "G1c-process": ["G1c-realtime", "G1-process"],
  "G1c-realtime": ["G1-realtime"],
  "G1": ["G1-process"],
  "G1-process": ["G1-realtime"],
  ...cycleImplications("G-single-item", ["G-single", "G-nonadjacent-item"]),
  ...cycleImplications("G-single", ["G-nonadjacent"]),
  ...cycleImplications("G-nonadjacent-item", ["G-nonadjacent", "G2-item"]),
  ...cycleImplications("G-nonadjacent", ["G2"]),
  ...cycleImplications("G2-item", ["G2"]),
  "G2": ["G2-process", "G2-key-realtime"],
  "G2-key-realtime": ["G2-realtime"],
  "G2-process": ["G2-realtime"],
  "incompatible-order": ["G1a"],
  "future-read": ["G1c"],
  "fractured-read": ["G-single-item", "fractured-read-process"],
  "fractured-read-process": ["G-single-item-process"],
  "observed-transaction-vanishes": [
    "fractured-read",
    "observed-transaction-vanishes-process",
  ],
  "observed-transaction-vanishes-process": ["fractured-read-process"],
  "causality-violation": ["G-single-item", "causality-violation-process"],
  "causality-violation-process": ["G-single-item-process"],
  "missing-your-writes": ["fractured-read-process", "session-order-violation"],
  "non-monotonic-reads": ["session-order-violation"],
  "session-order-violation": ["causality-violation-process"],
  "realtime-order-violation": ["G2-key-realtime"],
  "program-order-violation": ["G2-process"],
  "dirty-update": ["G1a"],
  "lost-update": ["write-skew", "G2-item"],
  "write-skew": ["G2"],
};

/**
 * Returns the implications of a cycle anomaly and its variants. A cycle remains
 * a cycle when edges are added, so the plain anomaly implies its `-process` and
 * `-key-realtime` variants, and both imply the `-realtime` variant.
 */
function cycleImplications(
  anomaly: string,
  implied: readonly string[],
): Relation {
  const variant = (suffix: string) => implied.map((a) => `${a}${suffix}`);
  return {
    [anomaly]: [...implied, `${anomaly}-process`, `${anomaly}-key-realtime`],
    [`${anomaly}-key-realtime`]: [
      ...variant("-key-realtime"),
      `${anomaly}-realtime`,
    ],
    [`${anomaly}-process`]: [...variant("-process"), `${anomaly}-realtime`],
    [`${anomaly}-realtime`]: variant("-realtime"),
  };
}

function invert(relation: Relation): Relation {
  const result: Record<string, string[]> = {};
  for (const [a, targets] of Object.entries(relation)) {
    for (const b of targets) (result[b] ??= []).push(a);
  }
  return result;
}

/**
 * Returns the names that are reachable from `start`, including `start` itself.
 */
function closure(relation: Relation, start: Iterable<string>): Set<string> {
  const result = new Set(start);
  for (const a of result) for (const b of relation[a] ?? []) result.add(b);
  return result;
}

/** Merges relations into one. */
function union(...relations: readonly Relation[]): Relation {
  const result: Record<string, string[]> = {};
  for (const relation of relations) {
    for (const [a, targets] of Object.entries(relation)) {
      (result[a] ??= []).push(...targets);
    }
  }
  return result;
}

const allWeakerModels = union(weakerModels, weakerBeyondElle);
const strongerModels = invert(allWeakerModels);
const prohibitedBy = invert(directlyProhibited);
const implyingAnomalies = invert(impliedAnomalies);

/**
 * The sorted names of all transactional and session consistency models that the
 * checkers accept, including aliases such as `"PL-3"` for `"serializable"`.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { consistencyModelNames } from "glomers/checkers";
 *
 * assert.ok(consistencyModelNames.includes("causal-cerone"));
 * assert.ok(consistencyModelNames.includes("snapshot-isolation"));
 * ```
 */
export const consistencyModelNames: readonly string[] = [
  ...new Set([
    ...Object.keys(canonicalNames),
    ...Object.keys(indistinguishable),
    ...Object.entries(allWeakerModels).flatMap(([a, weaker]) => [a, ...weaker]),
  ]),
].sort();

/** Returns the anomalies that at least one of the models prohibits. */
export function prohibitedAnomalies(
  models: readonly string[],
): ReadonlySet<string> {
  return prohibitedWith(allWeakerModels, models.map(canonical));
}

/**
 * Returns the anomalies that the models prohibit according to Elle's
 * implications between models, without this project's additions.
 */
export function prohibitedByElle(
  models: readonly string[],
): ReadonlySet<string> {
  const names = models.map((model) => canonicalNames[model] ?? model);
  return prohibitedWith(weakerModels, names);
}

function prohibitedWith(
  weaker: Relation,
  models: readonly string[],
): ReadonlySet<string> {
  const implied = closure(weaker, models);
  const direct = [...implied].flatMap((m) => directlyProhibited[m] ?? []);
  return closure(implyingAnomalies, direct);
}

/** Returns the canonical names of the models and of all weaker models. */
export function weakerThan(models: readonly string[]): ReadonlySet<string> {
  return closure(allWeakerModels, models.map(canonical));
}

/** Checks whether a model is at least as strong as another. */
export function implies(model: string, other: string): boolean {
  return weakerThan([model]).has(canonical(other));
}

/** Returns the anomalies together with every anomaly that they imply. */
export function impliedBy(anomalies: Iterable<string>): ReadonlySet<string> {
  return closure(impliedAnomalies, anomalies);
}

/**
 * Returns the models that the anomalies rule out. `not` lists the weakest of
 * those models, and `alsoNot` lists the stronger models that are ruled out as a
 * consequence.
 */
export function ruledOut(
  anomalies: Iterable<string>,
): { not: string[]; alsoNot: string[] } {
  const direct = [...impliedBy(anomalies)].flatMap((a) =>
    prohibitedBy[a] ?? []
  );
  const impossible = closure(strongerModels, direct);
  const not: string[] = [];
  const alsoNot: string[] = [];
  for (const model of impossible) {
    const weaker = closure(allWeakerModels, [model]);
    weaker.delete(model);
    const isWeakest = ![...weaker].some((m) => impossible.has(m));
    (isWeakest ? not : alsoNot).push(friendly(model));
  }
  return { not: not.sort(), alsoNot: alsoNot.sort() };
}
