/**
 * What checkers of long histories share: anomalies that are counted, of which a
 * few are shown.
 *
 * @module
 */
import { type History } from "../history.ts";
import { type Instance, operationsOf } from "./instance.ts";
import { type Anomaly, type CheckResult, type Evidence } from "../result.ts";
import { type Draft } from "./finding.ts";
import { reported, type Story } from "./stories.ts";
import { draftOf } from "./build.ts";

export { type Instance } from "./instance.ts";

/** What is known of an operation's end. */
export const Status = { ok: 0, info: 1, fail: 2 } as const;

/** The history is not one that can be checked, and says why. */
export class UncheckableError extends Error {
  override readonly name = "UncheckableError";
}

/** The result for a history that can't be checked. */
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

/** What an instance says of its key, if it is about one. */
function evidenceOf(anomaly: string, instance: Instance): Evidence[] {
  const { key, explanation, skipped, messages, element, values, value } =
    instance;
  const offset = instance.offset ?? instance.position;
  if (key === undefined) return [];
  const found = [skipped, messages, values].find((it) =>
    Array.isArray(it) && it.length > 0
  );
  const at = element ?? value;
  return [{
    kind: "operations",
    anomaly,
    why: explanation,
    operations: operationsOf(instance),
    key,
    ...(Array.isArray(found)
      ? { values: found }
      : at === undefined
      ? {}
      : { values: [at] }),
    ...(offset !== undefined && { offset }),
  }];
}

/** How many instances of each are told in words. */
const TOLD = 3;

/**
 * A history is valid if nothing was found in it.
 *
 * @param ours anomalies that Jepsen's checker does not look for, and what that
 * leaves out, as a noun
 */
export function verdictOf(
  anomalies: Anomalies,
  ours: Readonly<Record<string, string>> = {},
): CheckResult {
  const types = [...anomalies.counts.keys()];
  const stricter = types.filter((type) => type in ours);
  return {
    valid: types.length === 0,
    ...(stricter.length > 0 && {
      asMaelstrom: {
        valid: types.length === stricter.length,
        ignores: [...new Set(stricter.map((type) => ours[type]))],
      },
    }),
    ...(types.length > 0 && {
      anomalies: anomalies.found(types),
      evidence: anomalies.evidence(types),
    }),
    ...reported(types.flatMap((type) => anomalies.drafts(type, TOLD))),
  };
}

/** The result if there is nothing to be judged, which Jepsen calls valid. */
export function nothingRead(what: string): CheckResult {
  return {
    valid: "unknown",
    asMaelstrom: { valid: true, ignores: ["that nothing was read"] },
    ...reported([{
      type: "nothing-read",
      headline: [what],
      details: [`${what}, so the history proves nothing.`],
    }]),
  };
}

/** How many instances of each anomaly a result shows; it counts them all. */
const SHOWN = 16;
/** How many of these have a picture. */
const PICTURED = 5;
/** How many pictures a result has. */
const PICTURES = 40;

/** Collects anomalies by type. */
export class Anomalies {
  readonly #shown = new Map<string, Instance[]>();
  readonly #evidence = new Map<string, Evidence[]>();
  /** By what is shown of them, with what stands in no results. */
  readonly #whole = new Map<Instance, Instance>();
  readonly counts = new Map<string, number>();

  /** @param history where the operations are of which instances speak */
  constructor(private readonly history: History) {}

  /** @param describe called only if the anomaly is shown */
  add(type: string, describe: () => Instance): void {
    const count = this.counts.get(type) ?? 0;
    this.counts.set(type, count + 1);
    if (count >= SHOWN) return;
    const whole = describe();
    const { evidence, tell: _, senders: __, keys: ___, ...instance } = whole;
    this.#whole.set(instance, whole);
    this.#shown.getOrInsert(type, []).push(instance);
    const evidences = this.#evidence.getOrInsert(type, []);
    if (evidences.length >= PICTURED) return;
    evidences.push(...(evidence ? [evidence] : evidenceOf(type, instance)));
  }

  /** As if none of these types had been added. */
  forget(isForgotten: (type: string) => boolean): void {
    for (const type of [...this.counts.keys()].filter(isForgotten)) {
      this.counts.delete(type);
      this.#shown.delete(type);
      this.#evidence.delete(type);
    }
  }

  /** Whether one of these types was found. */
  hasAny(types: ReadonlySet<string>): boolean {
    return !types.isDisjointFrom(this.counts);
  }

  of(type: string): readonly Instance[] {
    return this.#shown.get(type) ?? [];
  }

  // Transitional: for checkers that do not report findings yet.
  stories(type: string, count: number): Story[] {
    return [...reported(this.drafts(type, count)).stories ?? []];
  }

  /** Returns the findings for the first instances of a type. */
  drafts(type: string, count: number): Draft[] {
    const instances = this.of(type);
    return instances.slice(0, count).map((instance) => {
      const others = instances.flatMap((it) =>
        it === instance || it.element === undefined ? [] : [it.element]
      );
      const whole = this.#whole.get(instance) ?? instance;
      return draftOf(this.history, type, whole, others);
    });
  }

  /** What pictures show of the anomalies of these types. */
  evidence(types: readonly string[]): Evidence[] {
    return types.flatMap((type) => this.#evidence.get(type) ?? [])
      .slice(0, PICTURES);
  }

  /** The anomalies of these types, for a result. */
  found(types: readonly string[]): Anomaly[] {
    return types.map((type) => {
      const instances = this.of(type);
      return {
        type,
        count: this.counts.get(type) ?? 0,
        explanation: instances.map(({ explanation }) => explanation),
        operations: [...new Set(instances.flatMap(operationsOf))],
      };
    });
  }
}

/** What a result says of operations that were answered wrongly, if any were. */
export const wrongOperations = (
  errors: readonly { readonly index: number }[],
  explanation: readonly string[],
): Pick<CheckResult, "anomalies"> =>
  errors.length === 0 ? {} : {
    anomalies: [{
      type: "wrong",
      count: errors.length,
      explanation,
      operations: errors.map(({ index }) => index),
    }],
  };
