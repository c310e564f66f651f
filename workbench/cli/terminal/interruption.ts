/**
 * Handles the signals and closed pipes that interrupt a command.
 *
 * @module
 */
import { onOutputFailure } from "@glomers/terminal/streams";
import { onLauncherExit } from "./launchers.ts";

const numbers = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;

/**
 * The time after which another signal ends a command at once, in ms. Earlier
 * ones are copies of the first, which parent processes have forwarded.
 */
const REPEAT_DELAY = 1000;

/** The interruption state of a command. */
export interface Interruption {
  /**
   * Aborted when the process receives a signal, when its launcher ends, or when
   * a write to stdout or stderr fails.
   */
  readonly signal: AbortSignal;
  /**
   * Returns the exit code after an interruption, following shell conventions.
   */
  exitCode(): number;
}

/**
 * The interruption state for commands that install no signal handlers. It is
 * never aborted, because a signal terminates such a command immediately.
 */
export const uninterrupted: Interruption = {
  signal: new AbortController().signal,
  exitCode: () => 0,
};

/** The installed signal handlers. */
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
  onLauncherExit(() => interrupt(128 + numbers.SIGHUP));
  const signals = ["SIGHUP", "SIGINT", "SIGTERM"] as const;
  let firstAt: number | undefined;
  for (const signal of signals) {
    const listener = () => {
      firstAt ??= performance.now();
      if (performance.now() - firstAt > REPEAT_DELAY) Deno.exit(exitCode);
      interrupt(128 + numbers[signal]);
    };
    listeners.set(signal, listener);
    Deno.addSignalListener(signal, listener);
  }
  return { signal: controller.signal, exitCode: () => exitCode };
}

/**
 * Runs `work` without signal handlers, so that a signal ends the process even
 * during a long synchronous computation. The work must need no cleanup.
 */
export async function withoutSignalHandlers<T>(
  work: () => Promise<T>,
): Promise<T> {
  for (const entry of listeners) Deno.removeSignalListener(...entry);
  try {
    return await work();
  } finally {
    for (const entry of listeners) Deno.addSignalListener(...entry);
  }
}
