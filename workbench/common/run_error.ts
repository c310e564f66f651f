/**
 * An error that ends the run. The message explains the cause and the remedy.
 */
export class RunError extends Error {
  override readonly name: string = "RunError";
}
