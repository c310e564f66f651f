/**
 * The seam between the workbench and the operating system's processes.
 *
 * @module
 */

/** A process that leads a group of its own, with pipes for its three streams. */
export interface PipedProcess {
  readonly pid: number;
  readonly status: Promise<Deno.CommandStatus>;
  readonly stdin: WritableStream<Uint8Array>;
  readonly stdout: ReadableStream<Uint8Array<ArrayBuffer>>;
  readonly stderr: ReadableStream<Uint8Array<ArrayBuffer>>;
}

export interface SpawnOptions {
  readonly args: string[];
  readonly cwd?: string;
  /** The variables that are added to those of this process. */
  readonly env?: Record<string, string>;
}

/** Kills process groups as soon as this process exits, for any reason. */
export interface Watchdog {
  /**
   * Registers a process group. Call this method immediately after spawning the
   * group, because the group would be orphaned if this process died before the
   * call.
   *
   * @param group the process ID of the group's leader
   */
  watch(group: number): void;
  /**
   * Unregisters a process group. Call this method as soon as the group exits,
   * because the operating system may reuse the group's ID.
   */
  forget(group: number): void;
  /** Kills the groups that are still registered. */
  [Symbol.asyncDispose](): Promise<void>;
}

export interface ProcessGroups {
  /** Starts a process that the terminal's Ctrl-C does not reach. */
  spawnPiped(command: string, options: SpawnOptions): PipedProcess;
  /**
   * Starts a watchdog.
   *
   * @throws {UnusableError} if this system cannot supervise processes
   */
  startWatchdog(): Watchdog;
  /** Sends a signal to a watched group, if the group still has a live process. */
  signalGroup(group: number, signal: Deno.Signal): void;
}
