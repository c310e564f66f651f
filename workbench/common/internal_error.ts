/**
 * An error that did not originate in a node, so it must never become a verdict.
 * It is not a `RunError`, because callers report those as the user's mistakes.
 */
export class InternalError extends Error {
  override readonly name = "InternalError";

  /** @param details the original error, with its stack trace if available */
  constructor(details: string) {
    super(
      "An internal error stopped the run, so the node has no verdict. This " +
        `is a bug in glomers, or in a custom workload or fault.\n${details}`,
    );
  }
}
