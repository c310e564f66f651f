/**
 * Names the kinds of anomaly for the last line of a verdict.
 *
 * @module
 */
import { anomalyName, formatAnomalyName, traitsOf } from "./finding_kinds.ts";
import { type Finding } from "./finding.ts";

const isInconclusive = (kind: Pick<Finding, "type">): boolean =>
  traitsOf(kind).category === "inconclusive";

/**
 * Names each kind once, in the order of the findings, with inconclusive kinds
 * last. A type without a finding keeps its identifier, because only an instance
 * can justify a plain name.
 */
export function nameKinds(
  types: readonly string[],
  findings: readonly Pick<Finding, "type" | "called">[],
): string[] {
  // A stale read can summarize a cycle, and is then not counted separately.
  const described = findings
    .filter(({ type }) => types.includes(type) || type === "stale")
    .map(({ type, called = type }) => ({ type, called }));
  const others = types
    .filter((type) => !described.some((kind) => kind.type === type))
    .map((type) => ({ type, called: "" }));
  const kinds = [...described, ...others].sort((a, b) =>
    Number(isInconclusive(a)) - Number(isInconclusive(b))
  );
  const byName = Map.groupBy(
    kinds,
    ({ type, called }) =>
      anomalyName(called)?.name.replaceAll(" ", "-") ?? type,
  );
  return Array.from(byName, ([name, group]) => {
    const identifiers = new Set(group.map(({ type }) => type));
    if (identifiers.size > 1) identifiers.delete(name);
    return formatAnomalyName(group[0].called, [...identifiers].join(", "));
  });
}
