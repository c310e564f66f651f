/**
 * Observes the errors that a program does not catch.
 *
 * @module
 */
import { traceOf } from "@glomers/maelstrom/basics";
import { eventLoopTurn } from "@glomers/cluster/simulation";

/** The number of event loop turns within which a browser reports an error. */
const REPORT_TURNS = 5;

/**
 * Waits until the browser has reported the errors that have occurred so far.
 */
export async function afterUncaughtReports(): Promise<void> {
  for (let turn = 0; turn < REPORT_TURNS; turn++) {
    await new Promise<void>(eventLoopTurn);
  }
}

/**
 * Reports uncaught errors and unhandled rejections, as the runtime would if the
 * node ran in its own process.
 *
 * @returns a function that stops listening. It is not a `Disposable` because
 * Safari versions before 27.3 do not support `using`.
 */
export function listenForUncaught(report: (text: string) => void): () => void {
  const onRejection = (event: PromiseRejectionEvent) => {
    event.preventDefault();
    report(`unhandled rejection: ${traceOf(event.reason)}`);
  };
  const onError = (event: ErrorEvent) => {
    event.preventDefault();
    report(`uncaught: ${traceOf(event.error ?? event.message)}`);
  };
  addEventListener("unhandledrejection", onRejection);
  addEventListener("error", onError);
  return () => {
    removeEventListener("unhandledrejection", onRejection);
    removeEventListener("error", onError);
  };
}
