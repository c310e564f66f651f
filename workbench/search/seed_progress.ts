/**
 * How far a run has come. Its process says so now and then, since it can't be
 * asked any more when its time is up.
 *
 * @module
 */
import {
  involvesClient,
  type JournalSink,
} from "../cluster/network/journal.ts";

export interface Reach {
  /** Virtual, in ms. */
  readonly time: number;
  readonly messages: number;
  /** Those of them from and to clients. */
  readonly ofClients: number;
  /** Whether only the verdict is to come. */
  readonly isOver: boolean;
}

// The machine's, which programs under simulation can't have.
const now = performance.now.bind(performance);

/** From one report to the next, in ms of the machine. */
const INTERVAL = 100;
/** From one look at the machine's clock to the next. */
const EVENTS = 32;
/** More messages than this for each of the clients' are a storm. */
const STORM = 200;

/** Follows one run. */
export class ReachReporter {
  readonly #reach = { time: 0, messages: 0, ofClients: 0, isOver: false };
  #events = 0;
  #toldAt = now();

  constructor(private readonly tell: (reach: Reach) => void) {}

  readonly onMessage: JournalSink = ({ type, packet }) => {
    if (type !== "send") return;
    this.#reach.messages++;
    if (involvesClient(packet)) this.#reach.ofClients++;
  };

  readonly onEvent = (time: number): void => {
    this.#reach.time = time;
    if (++this.#events % EVENTS > 0 || now() - this.#toldAt < INTERVAL) return;
    this.#toldAt = now();
    this.tell(this.#reach);
  };

  readonly onEnd = (): void => this.tell({ ...this.#reach, isOver: true });
}

/**
 * What took a run's time, and what to do.
 *
 * @param reach its last report, if there was any
 * @param silence the share of its time that passed after that, from 0 to 1
 */
export function whyLate(reach: Reach | undefined, silence: number): string {
  const loops = "a node loops without ever waiting, or computes for longer " +
    "than --seed-timeout.";
  if (reach === undefined) return `Virtual time soon stood still: ${loops}`;
  const { time, messages, ofClients, isOver } = reach;
  const why = isOver
    ? "The nodes were done, but not the checkers: raise --seed-timeout."
    : silence > 0.5
    ? `Then time stood still: ${loops}`
    : messages > STORM * ofClients
    ? "That is a storm of messages: do nodes answer each other's answers? " +
      "Replay it with --log-net-send."
    : "It was still going on: raise --seed-timeout, or lower --time-limit.";
  const n = (count: number) => count.toLocaleString("en");
  return `It reached ${(time / 1000).toFixed(3)} s of virtual time and ` +
    `${n(messages)} messages, ${n(ofClients)} of them with clients.\n${why}`;
}
