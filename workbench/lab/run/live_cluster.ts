/**
 * The small cluster on the start screen. It runs a lesson's broadcast program
 * indefinitely on the simulated network and clock.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { compareNotes } from "@glomers/lessons/programs";
import { type Body, workloads } from "@glomers/maelstrom";
import {
  type FaultRange,
  type MessageNow,
  type NodeNow,
  type RingSnapshot,
  type ScrubberShape,
  type Slot,
} from "@glomers/viewer/playback";
import { type JournalEvent, type Random } from "@glomers/cluster";
import { TestCluster } from "@glomers/cluster/testing";

/** The network latency. All times in this module are in virtual ms. */
const LATENCY = 600;
/** The minimum and maximum interval between broadcasts. */
const [SOONEST, LATEST] = [550, 850];
/** How long a client's request is drawn in flight before it reaches a node. */
const REQUEST_TRAVEL = 220;
/**
 * The longest time between two moments of the timeline, and between checks for
 * messages that a cut link should drop.
 */
const STEP = 20;
/** How long a lost message remains visible. */
const FADE_DURATION = 600;
/**
 * The number of slots in the ring that is drawn around each node. Each slot
 * displays one value. A new value takes the slot of the oldest value that is
 * not missing from any node.
 */
const SLOTS = 24;
/**
 * The maximum number of slots that missing values may occupy. The limit leaves
 * room for new values.
 */
const MAX_MISSING_SLOTS = 16;
/** The time span of the timeline. */
const TIMELINE_SPAN = 15_000;

/** A value that a client broadcasts. */
export interface LiveValue {
  readonly value: number;
  /** The node that receives the value from the client. */
  readonly node: string;
  readonly at: number;
}

/** The state that the start screen shows for one time. */
export interface LiveMoment extends
  Pick<
    LiveCluster,
    "now" | "latest" | "down" | "cuts" | "lacking" | "restarted" | "isGossipOn"
  > {
  readonly ring: RingSnapshot;
}

interface Value extends LiveValue {
  /** The nodes that currently have the value. */
  readonly known: Set<string>;
  /**
   * The value's position in each node's ring. Absent once the slot has been
   * reused.
   */
  slot?: number;
}

interface Flight {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  readonly values: readonly number[];
  readonly isQuestion: boolean;
  /** The time at which the message was lost. */
  lost?: number;
}

interface Period {
  readonly start: number;
  end?: number;
}

export class LiveCluster {
  readonly #cluster: TestCluster;
  readonly #random: Random;
  #values: Value[] = [];
  readonly #flights = new Map<number, Flight>();
  readonly #down = new Set<string>();
  /** The nodes that have restarted and not yet caught up. */
  readonly #restarted = new Set<string>();
  readonly #cuts = new Map<string, readonly [string, string]>();
  /** The number of missing values over time, as a step function. */
  #steps: (readonly [at: number, count: number])[] = [[0, 0]];
  /** The periods during which a fault that the user injected was active. */
  #faultPeriods: Period[] = [];
  /** The moments that the timeline covers, in chronological order. */
  readonly #past: LiveMoment[] = [];
  #next: LiveValue = { value: 1, node: "n2", at: REQUEST_TRAVEL };
  /**
   * The slot for the next value. It is drawn empty, so that the gap in the ring
   * shows where the newest value is.
   */
  #free = 1;
  /**
   * Whether nodes exchange digests (summaries of the values that they have) to
   * recover missed values. While this is false, the network drops all digests.
   */
  isGossipOn = false;

  constructor() {
    this.#cluster = new TestCluster(compareNotes, {
      nodes: 5,
      latency: LATENCY,
      seed: "first",
      log: () => {},
      sink: (event) => this.#onEvent(event),
    });
    this.#random = this.#cluster.random.fork("clients");
    this.#cluster.isLost = (_src, _dest, { type }) =>
      type === "digest" && !this.isGossipOn;
  }

  /** The virtual time since the cluster started. */
  get now(): number {
    return this.#cluster.now();
  }

  get nodes(): readonly string[] {
    return this.#cluster.ids;
  }

  /** The value that a client broadcast most recently. */
  get latest(): LiveValue | undefined {
    return this.#values.at(-1);
  }

  /** The nodes that the user has killed. */
  get down(): readonly string[] {
    return this.nodes.filter((node) => this.#down.has(node));
  }

  /** The links that the user has cut. */
  get cuts(): readonly (readonly [string, string])[] {
    return [...this.#cuts.values()];
  }

  /**
   * The running nodes that are missing values, each with the number of values
   * that it is missing, sorted by that number in descending order.
   */
  get lacking(): readonly (readonly [node: string, count: number])[] {
    return this.nodes.filter((node) => !this.#down.has(node))
      .map((node) =>
        [
          node,
          this.#values.filter((value) => this.#lacks(value, node)).length,
        ] as const
      )
      .filter(([, count]) => count > 0)
      .toSorted(([, a], [, b]) => b - a);
  }

  /** The nodes that have restarted and not yet recovered their values. */
  get restarted(): readonly string[] {
    return [...this.#restarted];
  }

  /** The time at which the timeline begins. */
  get earliest(): number {
    return Math.max(0, this.now - TIMELINE_SPAN);
  }

  /** Returns the state at a time on the timeline. */
  at(time: number): LiveMoment {
    if (time >= this.now) return this.#present();
    return this.#past.findLast(({ now }) => now <= time) ?? this.#past[0];
  }

  #present(): LiveMoment {
    const { now, latest, down, cuts, lacking, restarted, isGossipOn } = this;
    const ring = this.moment();
    return { now, latest, down, cuts, lacking, restarted, isGossipOn, ring };
  }

  /** Advances virtual time by `ms`. */
  async pass(ms: number): Promise<void> {
    const end = this.now + ms;
    while (this.now < end) {
      const next = Math.max(this.now, this.#next.at);
      this.#past.push(this.#present());
      await this.#cluster.pass(Math.min(end, next, this.now + STEP) - this.now);
      if (this.now >= this.#next.at) this.#broadcastNext();
      this.#loseAtCuts();
      this.#updateTimeline();
    }
  }

  /** Kills a running node or restarts a killed node. */
  toggleNode(node: string): void {
    if (this.#down.delete(node)) {
      this.#cluster.start(node);
      this.#restarted.add(node);
    } else {
      this.#down.add(node);
      this.#cluster.kill(node);
      for (const { known } of this.#values) known.delete(node);
    }
    this.#updateFaultPeriods();
  }

  /** Cuts a link, or heals it if it is already cut. */
  toggleLink(link: readonly [string, string]): void {
    const key = link.toSorted().join();
    if (!this.#cuts.delete(key)) this.#cuts.set(key, link);
    this.#loseAtCuts();
    this.#updateFaultPeriods();
  }

  /** Drops a message that is in flight. */
  drop(id: number): void {
    this.#cluster.network.injectMessageFault({
      message: id,
      act: "drop",
      done: () => {},
      skipped: () => {},
    });
  }

  /** Returns the current state of the cluster for drawing. */
  moment(): RingSnapshot {
    return {
      nodes: this.nodes.map((node) => this.#nodeNow(node)),
      links: this.nodes.flatMap((a, i) =>
        this.nodes.slice(i + 1).map((b) => ({
          between: [a, b] as const,
          ...this.#cuts.has([a, b].join()) && { cut: "manual" as const },
        }))
      ),
      messages: [...this.#clientMessages(), ...this.#messagesInFlight()],
    };
  }

  /**
   * Returns the timeline of missing values, which covers about 30 s of real
   * time.
   */
  shape(): ScrubberShape {
    const start = this.earliest;
    const [, last] = this.#steps.at(-1) ?? [0, 0];
    return {
      caption: "Values missing from running nodes",
      shortCaption: "Values missing",
      steps: this.#steps,
      mood: last === 0 ? "good" : "bad",
      faults: this.#faultPeriods.map((period): FaultRange => ({
        start: Math.max(start, period.start),
        end: period.end ?? this.now,
        byHand: true,
      })),
      start,
      end: start + TIMELINE_SPAN,
    };
  }

  /**
   * Broadcasts the next value if the node that should receive it is running,
   * and schedules the following broadcast.
   */
  #broadcastNext(): void {
    const { value, node } = this.#next;
    const up = this.nodes.filter((id) => !this.#down.has(id));
    if (!this.#down.has(node)) {
      const known = new Set([node]);
      const slot = this.#free;
      this.#values.push({ value, node, at: this.now, known, slot });
      this.#makeRoom();
      this.#cluster.send(
        "c0",
        node,
        workloads.broadcast.broadcast({
          message: value,
        }),
      );
    }
    this.#next = {
      value: this.#down.has(node) ? value : value + 1,
      node: up.length === 0 ? node : this.#random.pick(up),
      at: this.now + SOONEST + this.#random.integer(LATEST - SOONEST),
    };
  }

  /**
   * Frees a slot for the next value and forgets the value that occupied it. A
   * value that is missing from a node is never forgotten, even if it loses its
   * slot.
   */
  #makeRoom(): void {
    const lost = new Set(
      this.#values.filter((value) => this.#isMissing(value)),
    );
    const kept = [...lost].filter(({ slot }) => slot !== undefined);
    if (kept.length > MAX_MISSING_SLOTS) kept[0].slot = undefined;
    const taken = new Set(kept.map(({ slot }) => slot));
    do this.#free = (this.#free + 1) % SLOTS; while (taken.has(this.#free));
    this.#values = this.#values.filter((value) =>
      lost.has(value) || value.slot !== undefined && value.slot !== this.#free
    );
  }

  #isMissing(value: Value): boolean {
    return this.nodes.some((node) =>
      !this.#down.has(node) && this.#slotOf(value, node) === "lacks"
    );
  }

  /** Drops the messages that have reached the midpoint of a cut link. */
  #loseAtCuts(): void {
    for (const { id, from, to, sent, lost } of this.#flights.values()) {
      const isCut = this.#cuts.has([from, to].toSorted().join());
      if (isCut && lost === undefined && this.now >= sent + LATENCY / 2) {
        this.drop(id);
      }
    }
  }

  #onEvent({ type, time, packet }: JournalEvent): void {
    const { id, src, dest, body } = packet;
    if (isClient(src) || isClient(dest)) return;
    if (type === "send") {
      this.#flights.set(id, {
        id,
        from: src,
        to: dest,
        sent: time,
        values: valuesIn(body),
        isQuestion: body.type === "digest",
      });
      return;
    }
    const flight = this.#flights.get(id);
    if (flight === undefined) return;
    if (type === "drop" || this.#down.has(dest)) {
      flight.lost = time;
      return;
    }
    this.#flights.delete(id);
    for (const value of this.#values) {
      if (flight.values.includes(value.value)) value.known.add(dest);
    }
  }

  #updateFaultPeriods(): void {
    const hasFault = this.#down.size + this.#cuts.size > 0;
    const last = this.#faultPeriods.at(-1);
    const isOver = last === undefined || last.end !== undefined;
    if (hasFault && isOver) this.#faultPeriods.push({ start: this.now });
    else if (!hasFault && last !== undefined) last.end ??= this.now;
  }

  #updateTimeline(): void {
    const { now, lacking } = this;
    const count = lacking.reduce((sum, [, count]) => sum + count, 0);
    for (const node of this.#restarted) {
      if (!lacking.some(([id]) => id === node)) this.#restarted.delete(node);
    }
    if (this.#steps.at(-1)?.[1] !== count) this.#steps.push([now, count]);
    const start = now - TIMELINE_SPAN;
    // Keep the last data point before the start of the timeline, because it
    // determines the count at the left edge.
    const first = this.#steps.findLastIndex(([at]) => at <= start);
    if (first > 0) this.#steps = this.#steps.slice(first);
    while (this.#past[0].now < start - STEP) this.#past.shift();
    this.#faultPeriods = this.#faultPeriods.filter(({ end = now }) =>
      end >= start
    );
    for (const { id, lost = now } of this.#flights.values()) {
      if (lost < now - FADE_DURATION) this.#flights.delete(id);
    }
  }

  #slotOf(value: Value, node: string): Slot {
    const { known } = value;
    if (!known.has(node)) return this.#lacks(value, node) ? "lacks" : "none";
    const hasAll = this.nodes.every((id) =>
      this.#down.has(id) || known.has(id)
    );
    return hasAll ? "all" : "has";
  }

  #lacks({ value, at, known }: Value, node: string): boolean {
    if (known.has(node)) return false;
    const soon = at + 2 * STEP;
    // Only the original broadcast is treated as in flight. A value that is
    // being resent is shown as missing until it arrives.
    const isInFlight = this.#flights.values().some((flight) =>
      flight.to === node && flight.lost === undefined && flight.sent <= soon &&
      flight.values.includes(value)
    );
    // Gossip cannot recover a value that every node has lost.
    const isGone = this.isGossipOn && known.size === 0;
    // Do not mark a new value as missing until the node that received it from
    // the client has had time to send it to its peers.
    return !isInFlight && !isGone && this.now >= soon;
  }

  #nodeNow(name: string): NodeNow {
    if (this.#down.has(name)) return { name, is: "down", byHand: true };
    const rim = Array.from({ length: SLOTS }, (): Slot => "none");
    for (const value of this.#values) {
      if (value.slot !== undefined) rim[value.slot] = this.#slotOf(value, name);
    }
    return { name, is: "up", rim };
  }

  #clientMessages(): MessageNow[] {
    const { value, node, at } = this.#next;
    const share = 1 - (at - this.now) / REQUEST_TRAVEL;
    if (share < 0 || this.#down.has(node)) return [];
    return [{ id: -value, from: "c0", to: node, share, token: `${value}` }];
  }

  #messagesInFlight(): MessageNow[] {
    const { now } = this;
    return [...this.#flights.values()].map((flight) => {
      const { id, from, to, sent, lost, values, isQuestion } = flight;
      const share = Math.min(1, ((lost ?? now) - sent) / LATENCY);
      return {
        id,
        from,
        to,
        share,
        isQuestion,
        token: isQuestion
          ? "?"
          : values.length === 1
          ? `${values[0]}`
          : `+${values.length}`,
        ...lost !== undefined &&
          { lost: Math.min(1, (now - lost) / FADE_DURATION) },
      };
    });
  }
}

/** Returns the values in a message of the lesson's program. */
function valuesIn({ runs }: Body): number[] {
  if (!Array.isArray(runs)) return [];
  return runs.flatMap((run: unknown) =>
    Array.isArray(run) && Array.isArray(run[2]) ? run[2] : []
  ).filter((value) => typeof value === "number");
}
