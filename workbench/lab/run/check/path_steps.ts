/**
 * Finds the source lines, the message and the variables of each step on the
 * path to a failure.
 *
 * @module
 */
import { type TimelineEntry } from "@glomers/analysis/explanation";
import { isClient } from "@glomers/checkers/history";
import { stringifyJson } from "@glomers/common";
import { type Locals, stateAt, type VariableChange } from "@glomers/cluster";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Moment, type RunEvents } from "@glomers/search";
import { MessageIndex } from "@glomers/search/message-index";
import { type RecordedLocals } from "../protocol.ts";
import { type LineMarker } from "./line_marker.ts";

/** The number of characters of a request's fields. */
const MAX_FIELDS = 100;

/** A node's variables after one event. */
export interface NodeSnapshot {
  readonly node: string;
  /** The virtual time of the event, in ms. */
  readonly time: number;
  readonly values: Readonly<Record<string, unknown>>;
  readonly changes: readonly VariableChange[];
}

/** The facts that the lab shows about a selected step. */
export interface StepFacts {
  /** The lines that took part in the step, with the main one first. */
  readonly lines: readonly LineMarker[];
  /** The body of the message, with one field on each line. */
  readonly body?: string;
  /** A summary of the request, if the message is a reply. */
  readonly request?: string;
  /** The state of the recipient, or of the sender if no node got the message. */
  readonly state?: NodeSnapshot;
  /** The local variables of the sender and the recipient, if they were recorded. */
  readonly locals?: readonly Locals[];
}

export class PathSteps {
  readonly #index: MessageIndex;

  /**
   * @param sendLines the line that sent each message, by journal ID
   * @param main the path of the learner's program
   */
  constructor(
    events: RunEvents,
    private readonly sendLines: ReadonlyMap<number, number>,
    private readonly run: Pick<SimulatedRun, "nodeIds" | "latencyMs">,
    private readonly main: string,
    private readonly locals?: RecordedLocals,
  ) {
    this.#index = new MessageIndex(events, {
      latencyMs: run.latencyMs,
      waitingTime: 0,
    });
  }

  factsOf(entry: TimelineEntry): StepFacts {
    if (entry.fault !== undefined) return { lines: [] };
    const moments = this.#momentsOf(entry);
    const handling = moments.filter((moment) => this.#ranProgram(moment));
    const shown = handling.length > 0 ? handling : this.#sendingOf(entry);
    const sendLine = this.#sendLine(entry);
    // The start of the sender's handler only substitutes for the exact line.
    const starts = sendLine === undefined ? shown : handling;
    const startLine = starts.length > 0
      ? this.#startLine(starts[0])
      : undefined;
    const lines = [sendLine, startLine].filter((line) => line !== undefined);
    return {
      lines: entry.damage?.isSending === false ? lines.toReversed() : lines,
      body: this.#bodyOf(entry),
      request: this.#requestOf(entry),
      state: this.#stateAfter(shown),
      locals: this.#localsOf(entry, handling),
    };
  }

  #localsOf(
    { message }: TimelineEntry,
    handling: readonly Moment[],
  ): Locals[] | undefined {
    if (this.locals === undefined) return undefined;
    const { bySentMessage, afterEvents } = this.locals;
    const sending = message === undefined
      ? undefined
      : bySentMessage.get(message);
    const handled = afterEvents.filter((locals) =>
      locals.message === message &&
      handling.some(({ node, time, location }) =>
        locals.node === node && locals.time === time &&
        locals.location?.line === location?.line
      )
    );
    return sending ? [...handled, sending] : handled;
  }

  #bodyOf({ message: id }: TimelineEntry): string | undefined {
    if (id === undefined) return undefined;
    const message = this.#index.record.messages[id];
    const fields = Object.entries(this.#index.bodyOf(message))
      .map(([name, value]) => `${name}: ${stringifyJson(value)}`);
    // The record has only the beginning of a long body, which cannot be parsed.
    return fields.length > 0 ? fields.join("\n") : `${message.text}…`;
  }

  #requestOf({ message: id }: TimelineEntry): string | undefined {
    if (id === undefined) return undefined;
    const index = this.#index;
    const request = index.requestOf(index.record.messages[id])?.message;
    return request &&
      `${request.type} #${request.id} ${index.fieldsOf(request, MAX_FIELDS)}`;
  }

  /** Timers that one line has set for the same time count as one step. */
  #momentsOf({ at, node, message, location }: TimelineEntry): Moment[] {
    return this.#index.moments.filter((moment) =>
      moment.time === at && moment.node === node &&
      moment.message?.id === message &&
      (location === undefined || moment.location?.line === location.line)
    );
  }

  #sendingOf({ message }: TimelineEntry): Moment[] {
    return this.#index.moments.filter((moment) =>
      this.#ranProgram(moment) && moment.sent.some(({ id }) => id === message)
    );
  }

  #ranProgram({ node, loss }: Moment): boolean {
    return loss === undefined && this.run.nodeIds.includes(node);
  }

  #sendLine(entry: TimelineEntry): LineMarker | undefined {
    const { message, from, to = [], type } = entry;
    if (message === undefined) return undefined;
    const line = this.sendLines.get(message);
    if (line === undefined) return undefined;
    if (!to.some(isClient)) return { line, label: `${from} sent ${type} here` };
    // A reply's line is found by its type, and the library builds errors too.
    return type === "error"
      ? undefined
      : { line, label: `${type} was built here` };
  }

  #startLine(moment: Moment): LineMarker | undefined {
    return moment.location?.file === this.main
      ? {
        line: moment.location.line,
        label: describeStart(moment, this.#index),
      }
      : undefined;
  }

  #stateAfter(moments: readonly Moment[]): NodeSnapshot | undefined {
    const last = moments.at(-1);
    if (last === undefined) return undefined;
    const { node, time, index } = last;
    // Events can share a time, so only their order identifies the state.
    const steps = this.#index.moments.slice(0, index + 1)
      .flatMap(({ steps }) => steps);
    return {
      node,
      time,
      values: stateAt(steps, node, steps.length),
      changes: moments.flatMap(({ steps }) => steps)
        .flatMap(({ changes }) => changes),
    };
  }
}

/** Labels a moment's line, which need not be the line that made its changes. */
function describeStart(moment: Moment, index: MessageIndex): string {
  const { node, message, trigger, steps, sent } = moment;
  if (message === undefined) {
    return trigger === "timer"
      ? `${node} ran the timer set here`
      : `${node} resumed after this call`;
  }
  if (index.bodyOf(message).in_reply_to === undefined) {
    return `${node}'s handler began here`;
  }
  // A reply that arrives after its timeout resumes nothing.
  return steps.length + sent.length > 0
    ? `${node} resumed with the reply to this call`
    : `${node} received the reply to this call`;
}
