/**
 * Estimates how long a client's request waited before the node read it.
 *
 * A client times out after 5 s, and Maelstrom stops reading a node that replies
 * after that. A node therefore follows one rule, in `client_requests.ts`:
 *
 * **A request that is more than 4.5 s old gets no reply.** `--client-timeout`
 * moves this deadline.
 *
 * Messages have no timestamps, so a request's age counts from its arrival. If
 * it arrives at the end of a *stall*, a period in which no input could reach
 * the node, its age counts from the beginning of the stall. The node assumes a
 * stall only if it has just observed one: {@linkcode BlockedQueue} observes the
 * network, and {@linkcode PauseDetector} observes the process.
 *
 * @module
 */

/** A period in which no input could reach the node, in ms. */
interface Stall {
  readonly start: number;
  readonly end: number;
}

const NO_STALL: Stall = { start: -Infinity, end: -Infinity };

// ---------------------------------------------------- stalls of a slow network

/** How long the blocked requests may take to follow a slow message, in ms. */
const BURST = 50;
/**
 * The part of a silence that is not counted as a stall, in ms. It fits in the
 * margin between the deadline and the client's timeout.
 */
const ALLOWANCE = 400;
/** The time without requests that precedes Maelstrom's final reads, in ms. */
const RECOVERY = 10_000;

/** The state of a node, as far as it is needed to detect a stall. */
interface NodeState {
  now(): number;
  /** Checks whether the node is not ready to serve clients yet. */
  isStarting(): boolean;
  /** Checks whether the node expects a reply. */
  isWaiting(): boolean;
}

/**
 * Detects stalls in Maelstrom's queue. Maelstrom has one queue per node, and
 * sleeps until its first message is due. A slow message from a server therefore
 * blocks the requests that clients send in the meantime. The node sees a
 * silence, then the slow message, and then those requests all at once.
 */
export class BlockedQueue {
  readonly #node: NodeState;
  /** Undefined until the node calls a service, since only services are timed. */
  #network: NetworkSpeed | undefined;
  #lastInput = -Infinity;
  #lastRequest: number | undefined;
  #stall = NO_STALL;
  /** The clients whose requests have arrived since the stall. */
  readonly #clients = new Set<string>();

  constructor(node: NodeState) {
    this.#node = node;
  }

  /** Records that the node sent the request `id` to a service. */
  calledService(id: number): void {
    const now = this.#node.now();
    if (this.#network === undefined) {
      this.#network = new NetworkSpeed(now);
      this.#lastInput = now;
    }
    this.#network.sent(now, id);
  }

  /** Records a server's message. If it is a reply, pass the request's ID and time. */
  fromServer(id?: number, sentAt: number = -Infinity): void {
    if (this.#network === undefined) return;
    const now = this.#node.now();
    this.#network.received(now, id);
    // A reply cannot block the queue before its request was sent.
    const start = Math.max(this.#lastInput, sentAt) + ALLOWANCE;
    this.#lastInput = now;
    if (start >= now || this.#isIdle(now)) return;
    // On a fast network, a silence means that nothing was sent or that the node
    // is partitioned. A node that is starting has not timed the network yet.
    if (this.#network.isSlow(now) || this.#node.isStarting()) {
      this.#stall = { start, end: now };
      this.#clients.clear();
    }
  }

  /** Records a client's request, and returns its age in ms. */
  fromClient(client: string): number {
    if (this.#network === undefined) return 0;
    const now = this.#node.now();
    this.#lastInput = this.#lastRequest = now;
    const { start, end } = this.#stall;
    // A client sends one request at a time, so only its first was blocked.
    if (now < end || now - end > BURST || this.#clients.has(client)) return 0;
    this.#clients.add(client);
    return now - start;
  }

  /** Checks whether the node expects no input, as before the final reads. */
  #isIdle(now: number): boolean {
    const quiet = now - (this.#lastRequest ?? now);
    return quiet >= RECOVERY - BURST && !this.#node.isWaiting();
  }
}

/** A slow round trip, in ms: six times the mean at a latency of 100 ms. */
const SLOW_ROUND_TRIP = 1250;
/** How long a slow round trip counts as evidence, in ms. */
const RECENT = 20_000;
/** The most that the time between two messages adds to a round trip, in ms. */
const MAX_STEP = 500;
/** The maximum number of unanswered requests that are being timed. */
const MAX_TIMED = 1000;

/**
 * Decides whether the network is slow, which takes two recent slow round trips
 * to a service. Services reply at once and are never partitioned, so unlike a
 * peer's replies, theirs measure the network alone.
 */
class NetworkSpeed {
  /** A clock that a pause or a clock jump advances by at most `MAX_STEP`. */
  #runningTime = 0;
  #lastMessage: number;
  /** The running time at which each unanswered request was sent. */
  readonly #sentAt = new Map<number | undefined, number>();
  /** The times at which the last two slow round trips ended. */
  #slow: readonly [number, number] = [-Infinity, -Infinity];

  constructor(now: number) {
    this.#lastMessage = now;
  }

  isSlow(now: number): boolean {
    return now - this.#slow[0] < RECENT;
  }

  sent(now: number, id: number): void {
    this.#advance(now);
    this.#sentAt.set(id, this.#runningTime);
    if (this.#sentAt.size <= MAX_TIMED) return;
    const [oldest] = this.#sentAt.keys();
    this.#sentAt.delete(oldest);
  }

  received(now: number, inReplyTo: number | undefined): void {
    this.#advance(now);
    const sentAt = this.#sentAt.get(inReplyTo);
    if (sentAt === undefined) return;
    this.#sentAt.delete(inReplyTo);
    if (this.#runningTime - sentAt >= SLOW_ROUND_TRIP) {
      this.#slow = [this.#slow[1], now];
    }
  }

  #advance(now: number): void {
    this.#runningTime += Math.min(now - this.#lastMessage, MAX_STEP);
    this.#lastMessage = now;
  }
}

// -------------------------------------------------- stalls of a paused process

/** How often the process must call {@linkcode PauseDetector.observe}, in ms. */
export const OBSERVE_INTERVAL = 250;
/**
 * The shortest time between two observations that is treated as a pause, in ms.
 */
const MIN_PAUSE = 1000;
/**
 * How long after a pause the process may still be reading input that was queued
 * during the pause, in ms.
 */
const BACKLOG_WINDOW = 250;
/**
 * A read of fewer characters than this has emptied a pipe that was not full, so
 * no older input is waiting.
 */
const SHORT_READ = 4096;

/**
 * Estimates how long input has been waiting while the process was paused.
 * Messages have no timestamps, so any input that is read just after a pause may
 * have been waiting since the pause began.
 */
export class PauseDetector {
  readonly #now: () => number;
  #lastRunning: number;
  #pause = NO_STALL;
  #hasRead = false;
  /** Whether the input that was queued during the pause has been read. */
  #isDrained = false;
  /** The recipients of the messages that have not been written yet. */
  #recipients: string[] = [];
  /** The recipients of the messages that were written since the pause. */
  readonly #answered = new Set<string | undefined>();

  /** @param now a monotonic clock that advances during a pause, in ms */
  constructor(now: () => number) {
    this.#now = now;
    this.#lastRunning = now();
  }

  /**
   * Records that the process is running. If the previous observation was at
   * least `MIN_PAUSE` ms ago, also records the interval as a pause.
   */
  observe(): void {
    const now = this.#now();
    if (now - this.#lastRunning >= MIN_PAUSE) {
      // A second pause can begin before the first one's backlog has been read.
      const isDraining = this.#isJustAfterPause && !this.#isDrained;
      const start = isDraining ? this.#pause.start : this.#lastRunning;
      this.#pause = { start, end: now };
      this.#isDrained = false;
      this.#answered.clear();
    }
    this.#lastRunning = now;
  }

  /** Records that the process has read these lines in one chunk. */
  read(lines: readonly string[]): void {
    this.observe();
    // Regular observations begin only after the first read.
    if (!this.#hasRead) this.#pause = NO_STALL;
    this.#hasRead = true;
    const size = lines.reduce((sum, { length }) => sum + length, 0);
    this.#isDrained = size < SHORT_READ;
  }

  /** Records that the next write has a message for `dest`. */
  queued(dest: string): void {
    this.#recipients.push(dest);
  }

  /**
   * Runs a write without treating its duration as a pause. A slow reader, such
   * as a pager, blocks the write but still needs every reply.
   */
  writing(write: () => void): void {
    this.observe();
    if (this.#isJustAfterPause) {
      for (const dest of this.#recipients) this.#answered.add(dest);
    }
    this.#recipients = [];
    write();
    this.#lastRunning = this.#now();
  }

  /**
   * Returns an upper bound on how long a request in the latest chunk waited
   * because of a pause, in ms. A client sends one request at a time, so a request
   * is fresh if its client has received a reply since the pause.
   */
  inputAge(client?: string): number {
    const isBacklog = this.#isJustAfterPause && !this.#answered.has(client);
    return isBacklog ? this.#lastRunning - this.#pause.start : 0;
  }

  get #isJustAfterPause(): boolean {
    return this.#lastRunning - this.#pause.end < BACKLOG_WINDOW;
  }
}
