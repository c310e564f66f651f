/**
 * Pauses a replay at the first statement that runs because of a message.
 *
 * A rehearsal finds that statement with a breakpoint at every site. The replay
 * in the debugger then has a breakpoint only at that site, so that the user
 * does not step through the others.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type JournalEvent } from "@glomers/cluster";
import { UnusableError } from "@glomers/cluster/errors";
import { type Breakpoints, type LoadedProgram } from "@glomers/cluster/loader";
import { type SimulatedRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import {
  type PauseSite,
  type SimulationSettings,
} from "@glomers/cluster/simulation";
import { type MessageBreakpoint } from "../verdict.ts";

/** A function that compiles the run's program with the given breakpoints. */
type ProgramLoader = (breakpoints: Breakpoints) => Promise<LoadedProgram>;

/** The length of the longest chain of promises that is followed. */
const MAX_PROMISE_DEPTH = 1000;

/**
 * Determines whether the running code is a consequence of one message. A node
 * that resumes handles many messages in one event, and their promise jobs
 * interleave. Jobs run in order, so those of the message stay between two
 * chains of marker jobs that start just before and just after its delivery.
 */
class Consequences {
  areRunning = false;

  follow(receive: () => void): void {
    this.#mark(true);
    try {
      receive();
    } finally {
      this.#mark(false);
    }
  }

  #mark(areRunning: boolean, depth = 0): void {
    this.areRunning = areRunning;
    if (depth === MAX_PROMISE_DEPTH) return;
    Promise.resolve().then(() => this.#mark(areRunning, depth + 1));
  }
}

/** Ends a rehearsal, so that a handler that hangs can be debugged too. */
class RehearsalEnded extends Error {}

/**
 * Simulates a run until a message is handled for the first time.
 *
 * @throws {UnusableError} if no node handles the message
 */
export async function findBreakpoint(
  run: SimulatedRun,
  id: number,
  load: ProgramLoader,
): Promise<MessageBreakpoint> {
  const consequences = new Consequences();
  let handled: MessageBreakpoint | undefined;
  let site: PauseSite | undefined;
  let lastEvent: JournalEvent | undefined;
  const program = await load({
    includes: () => true,
    shouldPause(reached) {
      if (consequences.areRunning) site ??= reached;
      if (site !== undefined) throw new RehearsalEnded();
      return false;
    },
  });
  const result = await simulate(run, program, {
    onMessage(event) {
      if (event.packet.id === id) lastEvent = event;
    },
    aroundReceive(packet, receive) {
      if (packet.id !== id || handled !== undefined) return receive();
      const { src, dest, body: { type } } = packet;
      handled = { id, src, dest, type };
      consequences.follow(receive);
    },
    onEvent() {
      if (handled !== undefined) throw new RehearsalEnded();
    },
  }).catch((error) => {
    if (!(error instanceof RehearsalEnded)) throw error;
  });
  if (handled !== undefined) return { ...handled, site };
  const reason = lastEvent === undefined
    ? `this run has no message ${id}. It has ${result?.net.all.msgCount} ` +
      "messages, which are numbered from 0."
    : explainUnhandled(lastEvent, run.nodeIds);
  throw new UnusableError(`--break-at: ${reason}`);
}

/** @param event the last event of the message in the journal */
function explainUnhandled(
  event: JournalEvent,
  nodeIds: readonly string[],
): string {
  const { id, src, dest } = event.packet;
  const message = `message ${id} from ${src} to ${dest}`;
  if (!nodeIds.includes(dest)) {
    return `${message} goes to a ${isClient(dest) ? "client" : "service"}, ` +
      "which does not run your program. Choose a message that a node receives.";
  }
  const fate = event.type === "drop"
    ? `it never arrived (${event.why})`
    : event.type === "send"
    ? "it was still in flight when the run ended"
    : event.type === "queue"
    ? `it was still in the queue of ${dest} when the run ended`
    : `${dest} was not running when it arrived`;
  return `${message} was never handled, because ${fate}. To see it being ` +
    `sent, choose an earlier message to ${src}.`;
}

/** Returns a program and the settings with which its run pauses once. */
export async function armBreakpoint(
  { id, site }: MessageBreakpoint,
  load: ProgramLoader,
): Promise<
  Pick<SimulationSettings, "aroundReceive"> & { program: LoadedProgram }
> {
  const consequences = new Consequences();
  let hasPaused = false;
  return {
    program: await load({
      includes: ({ file, offset }) =>
        file === site?.file && offset === site.offset,
      shouldPause() {
        if (hasPaused || !consequences.areRunning) return false;
        return hasPaused = true;
      },
    }),
    aroundReceive(packet, receive) {
      if (packet.id !== id || hasPaused) return receive();
      if (site !== undefined) return consequences.follow(receive);
      hasPaused = true;
      // The message runs none of the program's code. Step into `receive` to see
      // what the node library does with it.
      // deno-lint-ignore no-debugger
      debugger;
      receive();
    },
  };
}
