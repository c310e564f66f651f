/**
 * Ends a benchmark of broadcast once its messages prove that it will miss a
 * limit. The median latency remains open until most of the run is over, so it
 * is not watched.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import {
  involvesClient,
  type JournalEvent,
  type Packet,
} from "@glomers/cluster";
import { type SimulatedRun } from "@glomers/cluster/options";

/** The most standard deviations by which the number of requests exceeds its mean. */
const MAX_DEVIATIONS = 6;

/** The limits that can end a benchmark early. */
export interface EarlyLimits {
  readonly msgsPerOp?: number;
  /** The limit of the longest time until a value is in every read, in ms. */
  readonly max?: number;
  /**
   * A lower limit of that time, which ends the run only if it is exceeded before
   * `stopsBefore` ms have passed.
   */
  readonly excess?: { readonly max: number; readonly stopsBefore: number };
  /** The number of messages between servers up to which the run continues anyway. */
  readonly minMessages: number;
}

/** The evidence with which a benchmark ended. */
export interface EarlyMiss {
  readonly figure: "msgsPerOp" | "max";
  /** A value that the figure of the whole run would have reached. */
  readonly atLeast: number;
  /** The virtual time at which that was certain, in ms. */
  readonly time: number;
}

export class LimitMissed extends Error {
  constructor(readonly miss: EarlyMiss) {
    super("it could no longer meet its limits");
  }
}

export class LimitWatcher {
  readonly #maxOperations: number;
  /** The latest request of each client. */
  readonly #requests = new Map<
    string,
    { body: Packet["body"]; time: number }
  >();
  /** The time at which each value was acknowledged, in that order. */
  readonly #acknowledged = new Map<unknown, number>();
  #messages = 0;
  #miss: EarlyMiss | undefined;
  /** The time at which the lower limit was first exceeded, in ms. */
  firstExcessAt: number | undefined;

  constructor(run: SimulatedRun, private readonly limits: EarlyLimits) {
    const mean = run.rate * run.timeLimitSeconds;
    // Each client also makes a final read.
    this.#maxOperations = mean + MAX_DEVIATIONS * Math.sqrt(mean) +
      run.concurrency;
  }

  onMessage({ type, packet, time }: JournalEvent): void {
    if (type === "recv" && isClient(packet.dest)) this.#onReply(packet, time);
    if (type !== "send") return;
    if (isClient(packet.src)) {
      this.#requests.set(packet.src, { body: packet.copyBody(), time });
    } else if (!involvesClient(packet)) {
      this.#compare("msgsPerOp", ++this.#messages / this.#maxOperations, time);
    }
  }

  /** @throws {LimitMissed} */
  check(): void {
    if (this.#miss && this.#messages >= this.limits.minMessages) {
      throw new LimitMissed(this.#miss);
    }
  }

  #onReply({ dest, body }: Packet, time: number): void {
    const request = this.#requests.get(dest);
    if (request === undefined || request.body.msg_id !== body.in_reply_to) {
      return;
    }
    this.#requests.delete(dest);
    if (body.type === "broadcast_ok") {
      this.#acknowledged.set(request.body.message, time);
    } else if (body.type === "read_ok" && Array.isArray(body.messages)) {
      const values = new Set<unknown>(body.messages);
      const oldest = this.#acknowledged.entries().find(([value]) =>
        !values.has(value)
      );
      if (oldest) this.#onLatency(Math.floor(request.time - oldest[1]), time);
    }
  }

  #onLatency(atLeast: number, time: number): void {
    this.#compare("max", atLeast, time);
    const { excess } = this.limits;
    if (excess === undefined || atLeast < excess.max) return;
    this.firstExcessAt ??= time;
    if (time < excess.stopsBefore) {
      this.#miss ??= { figure: "max", atLeast, time };
    }
  }

  #compare(figure: EarlyMiss["figure"], atLeast: number, time: number): void {
    if (atLeast >= (this.limits[figure] ?? Infinity)) {
      this.#miss ??= { figure, atLeast, time };
    }
  }
}
