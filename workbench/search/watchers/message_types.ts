/**
 * Names the types of message that dominate a run's latest traffic.
 *
 * @module
 */

/** The number of messages that the description of a storm is based on. */
export const SAMPLE = 100;

/** Counts the two most common types, because one may be the other's reply. */
export function describeTypes(types: readonly string[]): string {
  const counts = [...Map.groupBy(types, (type) => type)]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, 2)
    .map(([type, { length }]) => `${length} had the type \`${type}\``);
  return `Of the last ${types.length} messages, ${counts.join(" and ")}.`;
}
