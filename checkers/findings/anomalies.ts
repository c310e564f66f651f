/**
 * Collects the anomalies of a history. Every instance is counted, but only the
 * first few instances of each type are described.
 *
 * @module
 */
import { type History } from "../history/history.ts";
import { type Instance, operationsOf } from "./instance.ts";
import { type CheckResult, type Evidence } from "./result.ts";
import { type Draft, type FindingGroup } from "./finding.ts";
import { reported } from "./stories.ts";
import { draftOf, focusOf } from "./build.ts";
import { type FindingType } from "./finding_kinds.ts";

export { type Instance } from "./instance.ts";

/** The outcome of an operation, as a number. */
export const Status = { ok: 0, info: 1, fail: 2 } as const;

/**
 * The error thrown when a history is not in the form that a checker requires.
 */
export class UncheckableError extends Error {
  override readonly name = "UncheckableError";
}

/** Returns the result for a history that cannot be checked. */
export function uncheckable(error: Error): CheckResult {
  return {
    valid: "unknown",
    details: { error: error.message },
    ...reported([{
      type: "uncheckable",
      headline: ["The history cannot be checked"],
      details: [`The history cannot be checked: ${error.message}.`],
    }]),
  };
}

/** Returns the default diagram data for an instance that has a key. */
function evidenceOf(anomaly: string, instance: Instance): Evidence[] {
  const { key, explanation } = instance;
  const offset = instance.offset ?? instance.position;
  if (key === undefined) return [];
  const { values } = focusOf(instance, instance.value);
  return [{
    kind: "operations",
    anomaly,
    why: explanation,
    operations: operationsOf(instance),
    key,
    ...(values.length > 0 && { values }),
    ...(offset !== undefined && { offset }),
  }];
}

/** The maximum number of findings of each type. */
export const MAX_FINDINGS = 3;

/**
 * Returns a result that is valid if no anomaly was found.
 *
 * @param ignoredByJepsen maps each anomaly type that Jepsen's checker does not
 * detect to a noun phrase that describes what Jepsen ignores
 */
export function verdictOf(
  anomalies: Anomalies,
  ignoredByJepsen: Readonly<Record<string, string>> = {},
): CheckResult {
  const types = [...anomalies.counts.keys()];
  const stricter = types.filter((type) => type in ignoredByJepsen);
  return {
    valid: types.length === 0,
    ...(stricter.length > 0 && {
      asMaelstrom: {
        valid: types.length === stricter.length,
        ignores: [...new Set(stricter.map((type) => ignoredByJepsen[type]))],
      },
      stricterTypes: stricter,
    }),
    ...reported(anomalies.groups(types, MAX_FINDINGS)),
  };
}

/**
 * Returns the result for a history with nothing to check. Jepsen would report
 * such a history as valid.
 */
export function nothingRead(what: string): CheckResult {
  return {
    valid: "unknown",
    asMaelstrom: { valid: true, ignores: ["whether anything was read"] },
    ...reported([{
      type: "nothing-read",
      headline: [what],
      details: [`${what}, so the history proves nothing.`],
    }]),
  };
}

/** The maximum number of instances of each type in a result. */
const MAX_INSTANCES = 16;
/** The maximum number of diagrams of each type. */
const MAX_DIAGRAMS_PER_TYPE = 5;
/** The maximum number of diagrams in a result. */
const MAX_DIAGRAMS = 40;

/** Collects anomalies by type. */
export class Anomalies {
  readonly #shown = new Map<string, Instance[]>();
  /**
   * Maps each instance as it appears in a result, where some fields are
   * omitted, to the complete instance.
   */
  readonly #whole = new Map<Instance, Instance>();
  readonly counts = new Map<FindingType, number>();

  /** @param history the history to which the instances refer */
  constructor(private readonly history: History) {}

  /**
   * Counts an anomaly. `describe` is called only for the first few instances of
   * each type.
   */
  add(type: FindingType, describe: () => Instance): void {
    const count = this.counts.get(type) ?? 0;
    this.counts.set(type, count + 1);
    if (count >= MAX_INSTANCES) return;
    const whole = describe();
    const { evidence: _, describe: __, senders: ___, keys: ____, ...instance } =
      whole;
    this.#whole.set(instance, whole);
    this.#shown.getOrInsert(type, []).push(instance);
  }

  /** Removes all anomalies of the matching types. */
  remove(isForgotten: (type: string) => boolean): void {
    for (const type of [...this.counts.keys()].filter(isForgotten)) {
      this.counts.delete(type);
      this.#shown.delete(type);
    }
  }

  /** Checks whether an anomaly of one of these types was found. */
  hasAny(types: ReadonlySet<string>): boolean {
    return !types.isDisjointFrom(this.counts);
  }

  of(type: string): readonly Instance[] {
    return this.#shown.get(type) ?? [];
  }

  /**
   * Returns the complete instance, including the fields that are omitted from
   * check results.
   */
  complete(instance: Instance): Instance {
    return this.#whole.get(instance) ?? instance;
  }

  /** Returns the findings for the first instances of a type. */
  #drafts(type: FindingType, count: number): Draft[] {
    const instances = this.of(type);
    return instances.slice(0, count).map((instance) => {
      const elements = new Set(instances.map(({ element }) => element));
      const others = [...elements].filter((element) =>
        element !== undefined && element !== instance.element
      );
      return draftOf(this.history, type, this.complete(instance), others);
    });
  }

  /** Returns a group for each type, with at most `examples` findings in it. */
  groups(types: readonly FindingType[], examples = 0): FindingGroup[] {
    let diagramsLeft = MAX_DIAGRAMS;
    return types.map((type) => {
      const instances = this.of(type);
      const evidence = instances.flatMap((instance) =>
        this.complete(instance).evidence ?? evidenceOf(type, instance)
      ).slice(0, Math.min(MAX_DIAGRAMS_PER_TYPE, diagramsLeft));
      diagramsLeft -= evidence.length;
      return {
        type,
        count: this.counts.get(type) ?? 0,
        explanation: instances.map(({ explanation }) => explanation),
        operations: [...new Set(instances.flatMap(operationsOf))],
        drafts: this.#drafts(type, examples),
        evidence,
      };
    });
  }
}
