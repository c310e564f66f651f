/**
 * The queue of a node or a service whose capacity is limited. It has no bound,
 * because dropping messages would hide the overloads that it should reveal.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { type Scheduler, type Timer } from "../clock/scheduler.ts";
import { type Packet } from "./journal.ts";

/** The size of a body that counts as one message, in bytes. */
const UNIT = 100;

/** The messages of one type from one sender. */
export interface Arrivals {
  readonly type: string;
  /** A server, or "clients". */
  readonly from: string;
  readonly isReply: boolean;
  /** The time that the receiver needs for them, in ms. */
  work: number;
  count: number;
  bytes: number;
  /** The number that repeated a message which was still waiting. */
  copies: number;
}

/** One second of a queue. */
export interface QueueSecond {
  /** The time that the receiver needs for the messages that arrived, in ms. */
  work: number;
  /** The longest time until the last message in the queue was due, in ms. */
  wait: number;
  readonly arrivals: Map<string, Arrivals>;
}

interface Waiting {
  readonly packet: Packet;
  readonly work: number;
  readonly content: string;
}

/** Returns the part of a message that a copy repeats. */
function contentOf({ src, text }: Packet): string {
  // Short replies are equal by chance, but long ones repeat their data.
  const ids = text.length > UNIT
    ? /"(msg_id|in_reply_to)": ?\d+/g
    : /"msg_id": ?\d+/;
  return `${src} ${text.replace(ids, "")}`;
}

export class Inbox {
  /** The seconds since the start of the run, with holes for the idle ones. */
  readonly seconds: (QueueSecond | undefined)[] = [];
  /** The most work that was waiting when the receiver resumed, in ms. */
  heldWork = 0;
  /** Called after a message has joined the queue. */
  onGrowth: (wait: number, length: number) => void = () => {};
  #waiting: Waiting[] = [];
  /** The position of the first message that is still waiting. */
  #head = 0;
  /** The number of waiting messages with each content. */
  readonly #contents = new Map<string, number>();
  /** The work of the waiting messages, in ms. */
  #backlog = 0;
  #timer: Timer | undefined;
  #isDown = false;

  /** @param capacity the messages per second, which may be changed later */
  constructor(
    private readonly scheduler: Scheduler,
    public capacity: number,
    private readonly handle: (packet: Packet) => void,
    private readonly drop: (packet: Packet) => void,
  ) {
    if (capacity > 0) return;
    throw new RangeError(`capacity must be above 0, but is ${capacity}`);
  }

  add(packet: Packet): void {
    const { src, bytes, body: { type, in_reply_to } } = packet;
    const work = 1000 * Math.max(1, bytes / UNIT) / this.capacity;
    const content = contentOf(packet);
    const equals = this.#contents.get(content) ?? 0;
    const from = isClient(src) ? "clients" : src;
    this.#contents.set(content, equals + 1);
    this.#waiting.push({ packet, work, content });
    this.#backlog += work;

    const second = this.#observe();
    const arrivals = second.arrivals.getOrInsertComputed(
      `${from} ${type}`,
      () => ({
        type,
        from,
        isReply: in_reply_to !== undefined,
        work: 0,
        count: 0,
        bytes: 0,
        copies: 0,
      }),
    );
    second.work += work;
    arrivals.work += work;
    arrivals.count++;
    arrivals.bytes += bytes;
    if (equals > 0) arrivals.copies++;
    this.#serve();
    this.onGrowth(this.#backlog, this.#waiting.length - this.#head);
  }

  /** Records the current wait, and returns the current second. */
  #observe(): QueueSecond {
    const index = Math.floor(this.scheduler.now() / 1000);
    const second = this.seconds[index] ??= {
      work: 0,
      wait: 0,
      arrivals: new Map(),
    };
    second.wait = Math.max(second.wait, this.#backlog);
    return second;
  }

  /** Begins to work on the next message, which is handled once that is done. */
  #serve(): void {
    const next = this.#waiting.at(this.#head);
    if (this.#timer || this.#isDown || next === undefined) return;
    this.#timer = this.scheduler.after(next.work, () => {
      this.#timer = undefined;
      this.#remove(next);
      this.#observe();
      this.handle(next.packet);
      this.#serve();
    });
  }

  #remove({ work, content }: Waiting): void {
    if (++this.#head > this.#waiting.length / 2) {
      this.#waiting = this.#waiting.slice(this.#head);
      this.#head = 0;
    }
    const equals = (this.#contents.get(content) ?? 1) - 1;
    if (equals === 0) this.#contents.delete(content);
    else this.#contents.set(content, equals);
    // Rounding errors must not accumulate.
    this.#backlog = this.#waiting.length === 0 ? 0 : this.#backlog - work;
  }

  pause(): void {
    this.#isDown = true;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  resume(): void {
    this.#isDown = false;
    this.heldWork = Math.max(this.heldWork, this.#backlog);
    this.#serve();
  }

  /** Loses the waiting messages, because their receiver has terminated. */
  clear(): void {
    this.pause();
    for (const { packet } of this.#waiting.slice(this.#head)) this.drop(packet);
    this.#waiting = [];
    this.#head = this.#backlog = 0;
    this.#contents.clear();
  }
}
