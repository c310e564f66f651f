/**
 * Describes the modules that users supply, such as programs, workloads, nemeses
 * and latency distributions.
 *
 * @module
 */

/** The requirements for a module's default export. */
export interface ExportRequirements<T> {
  /** The flag that specifies the module, for error messages. */
  readonly flag: string;
  /** A noun for the expected export, such as "function". */
  readonly kind: string;
  /** Sample code for a valid export. */
  readonly example: string;
  /**
   * Describes a missing part of the export. Returns undefined if the export is
   * valid, or if it has the wrong type altogether.
   */
  lacks?(value: unknown): string | undefined;
  is(value: unknown): value is T;
}

/** Checks whether a flag's value is a file path rather than a built-in name. */
export const isModulePath = (name: string): boolean =>
  /[/\\]|\.[cm]?[jt]s$/.test(name);

/**
 * Creates the checks for an export that must be an object with certain fields.
 *
 * @param findMissing describes a missing field, such as `` the text `name` ``,
 * or returns undefined
 */
export function objectsWith<T>(
  findMissing: (
    fields: Readonly<Record<string, unknown>>,
  ) => string | undefined,
): Pick<ExportRequirements<T>, "is" | "lacks"> {
  const lacks = (value: unknown) =>
    typeof value === "object" && value !== null
      ? findMissing({ ...value })
      : undefined;
  return {
    is: (value): value is T =>
      typeof value === "object" && value !== null && lacks(value) === undefined,
    lacks,
  };
}
