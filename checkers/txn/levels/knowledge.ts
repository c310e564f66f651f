/**
 * Derives the verdict on an isolation level from the checks that have run.
 *
 * @module
 */
import {
  canonical,
  prohibitedAnomalies,
  weakerThan,
} from "../../dependencies/consistency_models.ts";
import {
  anomalyName,
  formatAnomalyName,
} from "../../findings/anomaly_names.ts";
import { type CheckResult, type Validity, worst } from "../../result.ts";
import { reliableTypes } from "../findings.ts";
import { type Analysis } from "./analysis.ts";
import { type LevelAnomaly, type LevelStatus } from "./table.ts";

const prohibitedByLevel = new Map<string, ReadonlySet<string>>();

function forbids(level: string, type: string): boolean {
  const prohibited = prohibitedByLevel.getOrInsertComputed(
    level,
    () => prohibitedAnomalies([level]),
  );
  // A missed own write is a special case of internal inconsistency.
  return prohibited.has(type) ||
    type === "missed-own-write" && prohibited.has("internal");
}

/**
 * Names the instances of a type. A plain name is known to be true only of the
 * instances that findings describe.
 */
function nameOf(
  type: string,
  count: number,
  { findings = [] }: CheckResult,
): string {
  const examples = findings.filter((finding) => finding.type === type).map((
    { called = type },
  ) => called);
  if (examples.length === 0) return type;
  if (count === 1) return formatAnomalyName(examples[0], type);
  const names = examples.flatMap((called) => anomalyName(called)?.name ?? []);
  if (names.every((name) => name.replaceAll(" ", "-") === type)) {
    return formatAnomalyName(type);
  }
  return `${type}, such as ${[...new Set(names)].join(" and ")}`;
}

/** An anomaly, with a test for the levels that it violates. */
interface Violation {
  readonly anomaly: LevelAnomaly;
  readonly violates: (level: string) => boolean;
}

/** The accumulated results of the checks of one history. */
export class LevelKnowledge {
  readonly #checked = new Map<string, Validity>();
  readonly #satisfied = new Set<string>();
  readonly #violations: Violation[] = [];

  /**
   * Records a check.
   *
   * @param analyses the analysis of each model, by name
   * @param result the final result, which overrides the analyses if it rejects
   * their assumptions about the initial values
   */
  add(analyses: ReadonlyMap<string, Analysis>, result: CheckResult): void {
    const verdicts = [...analyses.values()].map(({ result }) => result.valid);
    const isOverridden = result.valid !== true &&
      result.valid !== worst(verdicts);
    for (const [model, original] of analyses) {
      const analysis: Analysis = isOverridden ? { result } : original;
      this.#checked.set(canonical(model), analysis.result.valid);
      this.#addViolations(model, analysis);
      if (analysis.assumesInitialValues && result.valid !== true) continue;
      if (analysis.result.valid === true) this.#satisfied.add(canonical(model));
      if (analysis.proven === undefined) continue;
      for (const weaker of weakerThan([analysis.proven])) {
        this.#satisfied.add(weaker);
      }
    }
  }

  #addViolations(model: string, analysis: Analysis): void {
    const { result, counts = new Map(), perhapsAborted } = analysis;
    const reported = new Map(
      (result.valid === false ? result.anomalies ?? [] : [])
        .map(({ type, count }) => [type, count]),
    );
    const all = new Map<string, number>([...reported, ...counts]);
    const reliable = reliableTypes([...all.keys()]);
    for (const [type, count] of all) {
      const name = nameOf(type, count, result);
      const readings = perhapsAborted?.has(type) ? [type, "G1a"] : [type];
      this.#violations.push({
        anomaly: { type, name, count },
        violates: (level) =>
          reliable.includes(type) &&
            readings.every((reading) => forbids(level, reading)) ||
          reported.has(type) && weakerThan([level]).has(canonical(model)),
      });
    }
  }

  /** Checks whether a separate check of a level would add nothing. */
  isSettled(level: string): boolean {
    const name = canonical(level);
    return this.#checked.has(name) || this.#satisfied.has(name);
  }

  /** Returns the anomalies that violate a level, each type once. */
  anomaliesOf(level: string): LevelAnomaly[] {
    const byType = new Map<string, LevelAnomaly>();
    for (const { anomaly, violates } of this.#violations) {
      const known = byType.get(anomaly.type);
      const isNamed = known !== undefined && known.name !== known.type;
      if (!isNamed && violates(level)) byType.set(anomaly.type, anomaly);
    }
    return [...byType.values()];
  }

  statusOf(level: string): LevelStatus {
    if (this.#checked.get(canonical(level)) === "unknown") return "unknown";
    if (this.#violations.some(({ violates }) => violates(level))) {
      return "violated";
    }
    if (this.#satisfied.has(canonical(level))) return "not violated";
    return this.#checked.has(canonical(level)) ? "unknown" : "not checked";
  }
}
