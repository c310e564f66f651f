/**
 * Signals and closed pipes, which ask a command to end.
 *
 * @module
 */
import { onOutputFailure } from "./standard_streams.ts";

const numbers = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;

export interface Interruption {
  /** Aborted by the first such signal. */
  readonly signal: AbortSignal;
  /** What a command that was interrupted exits with, as shells have it. */
  exitCode(): number;
}

/** Where nobody listens: the system ends the process at once. */
export const uninterrupted: Interruption = {
  signal: new AbortController().signal,
  exitCode: () => 0,
};

/** Who listens to which signal now. */
const listeners = new Map<Deno.Signal, () => void>();

/**
 * Turns signals and failed writes to stdout or stderr into an abort signal. The
 * command must then stop its nodes, clean up and exit.
 */
export function listenForInterruption(): Interruption {
  const controller = new AbortController();
  let exitCode = 0;
  const interrupt = (code: number): void => {
    exitCode ||= code;
    controller.abort();
  };
  onOutputFailure(interrupt);
  const signals = ["SIGHUP", "SIGINT", "SIGTERM"] as const;
  for (const signal of signals) {
    const listener = () => interrupt(128 + numbers[signal]);
    listeners.set(signal, listener);
    Deno.addSignalListener(signal, listener);
  }
  return { signal: controller.signal, exitCode: () => exitCode };
}

/**
 * Does what may end at any moment, and leaves nothing then: meanwhile such a
 * signal ends the process, also while it computes and could not listen.
 */
export async function endingAtOnce<T>(work: () => Promise<T>): Promise<T> {
  for (const it of listeners) Deno.removeSignalListener(...it);
  try {
    return await work();
  } finally {
    for (const it of listeners) Deno.addSignalListener(...it);
  }
}
