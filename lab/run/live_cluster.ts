/**
 * A small cluster that goes on and on, for whoever breaks one for the first time:
 * a lesson's program, under the simulation's network and clock.
 *
 * @module
 */
import compareNotes from "../../lessons/broadcast/3_compare_notes.ts";
import { type Body, workloads } from "../../lib/maelstrom.ts";
import { isClient } from "../../viewer/run/recording.ts";
import {
  type MessageNow,
  type Moment,
  type NodeNow,
  type Slot,
} from "../../viewer/ring/moment.ts";
import { type Shape, type Trouble } from "../../viewer/playback/shape.ts";
import { type JournalEvent } from "../../workbench/cluster/network/journal.ts";
import { type Random } from "../../workbench/cluster/clock/random.ts";
import { TestCluster } from "../../workbench/testing.ts";

/** How long a message takes, in virtual ms. */
const LATENCY = 600;
/** From one number to the next, at least and at most. */
const [SOONEST, LATEST] = [550, 850];
/** So long before it arrives, a client's number is seen. */
const HANDED = 220;
/** So often it is looked at, at least. */
const STEP = 20;
/** What is lost is seen for so long. */
const FADES = 600;
/**
 * So many numbers have a slot around each node. The oldest that everybody has
 * makes room for the next.
 */
const SLOTS = 24;
/** Numbers that somebody lacks keep so many slots, so that new ones are seen. */
const KEPT = 16;
/** The strip shows so much. */
const SHOWN = 15_000;

/** A number on its way through the cluster. */
export interface LiveValue {
  readonly value: number;
  /** Who was given it. */
  readonly node: string;
  readonly at: number;
}

interface Value extends LiveValue {
  /** Who has it now. */
  readonly known: Set<string>;
  /** Where it is around each node, if it has a place there still. */
  slot?: number;
}

interface Flight {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  readonly values: readonly number[];
  readonly isQuestion: boolean;
  /** When it got lost. */
  lost?: number;
}

interface Ended {
  readonly start: number;
  end?: number;
}

export class LiveCluster {
  readonly #cluster: TestCluster;
  readonly #random: Random;
  #values: Value[] = [];
  readonly #flights = new Map<number, Flight>();
  readonly #down = new Set<string>();
  /** Who was killed, and is back. */
  readonly #restarted = new Set<string>();
  readonly #cuts = new Map<string, readonly [string, string]>();
  /** How many numbers somebody lacks, from when on. */
  #steps: (readonly [at: number, count: number])[] = [[0, 0]];
  /** Each time in which a hand's fault was in force. */
  #trouble: Ended[] = [];
  #next: LiveValue = { value: 1, node: "n2", at: HANDED };
  /** Empty, so that one sees where the newest number is. */
  #free = 1;
  /** Whether nodes tell each other what they know, whoever lacks what. */
  compares = false;

  constructor() {
    this.#cluster = new TestCluster(compareNotes, {
      nodes: 5,
      latency: LATENCY,
      seed: "first",
      log: () => {},
      sink: (event) => this.#see(event),
    });
    this.#random = this.#cluster.random.fork("clients");
    this.#cluster.isLost = (_src, _dest, { type }) =>
      type === "digest" && !this.compares;
  }

  /** Virtual ms since it began. */
  get now(): number {
    return this.#cluster.now();
  }

  get nodes(): readonly string[] {
    return this.#cluster.ids;
  }

  /** The latest number that a client gave to a node. */
  get latest(): LiveValue | undefined {
    return this.#values.at(-1);
  }

  /** Who is down, by a hand. */
  get down(): readonly string[] {
    return this.nodes.filter((node) => this.#down.has(node));
  }

  /** Which links a hand has cut. */
  get cuts(): readonly (readonly [string, string])[] {
    return [...this.#cuts.values()];
  }

  /** How many numbers each node that is up has missed for good, the most first. */
  get lacking(): readonly (readonly [node: string, count: number])[] {
    return this.nodes.filter((node) => !this.#down.has(node))
      .map((node) =>
        [
          node,
          this.#values.filter((it) => this.#slotOf(it, node) === "lacks")
            .length,
        ] as const
      )
      .filter(([, count]) => count > 0)
      .toSorted(([, a], [, b]) => b - a);
  }

  /** Whether a node was killed, and has not heard again what it forgot. */
  hasForgotten(node: string): boolean {
    return this.#restarted.has(node);
  }

  /** Lets time pass, in virtual ms. */
  async pass(ms: number): Promise<void> {
    const end = this.now + ms;
    while (this.now < end) {
      const next = Math.max(this.now, this.#next.at);
      // What is on a cut link is looked at again and again.
      const soon = this.#cuts.size > 0 ? this.now + STEP : end;
      await this.#cluster.pass(Math.min(end, next, soon) - this.now);
      if (this.now >= this.#next.at) this.#give();
      this.#loseAtCuts();
      this.#count();
    }
  }

  /** Kills a node, or brings it back. */
  toggleNode(node: string): void {
    if (this.#down.delete(node)) {
      this.#cluster.start(node);
      this.#restarted.add(node);
    } else {
      this.#down.add(node);
      this.#cluster.kill(node);
      for (const { known } of this.#values) known.delete(node);
    }
    this.#mark();
  }

  /** Cuts a link, or mends it. */
  toggleLink(link: readonly [string, string]): void {
    const key = link.toSorted().join();
    if (!this.#cuts.delete(key)) this.#cuts.set(key, link);
    this.#loseAtCuts();
    this.#mark();
  }

  /** Loses a message that is under way. */
  lose(id: number): void {
    this.#cluster.network.touch({
      message: id,
      act: "drop",
      done: () => {},
      inVain: () => {},
    });
  }

  /** The cluster as it is now. */
  moment(): Moment {
    return {
      nodes: this.nodes.map((node) => this.#nodeNow(node)),
      links: this.nodes.flatMap((a, i) =>
        this.nodes.slice(i + 1).map((b) => ({
          between: [a, b] as const,
          ...this.#cuts.has([a, b].join()) && { cut: "hand" as const },
        }))
      ),
      messages: [...this.#handedOver(), ...this.#underWay()],
    };
  }

  /** How many numbers somebody lacked in the last half minute of whoever looks. */
  shape(): Shape {
    const start = Math.max(0, this.now - SHOWN);
    const [, last] = this.#steps.at(-1) ?? [0, 0];
    return {
      caption: "Values missing from running nodes",
      brief: "Values missing",
      steps: this.#steps,
      mood: last === 0 ? "good" : "bad",
      trouble: this.#trouble.map((it): Trouble => ({
        start: Math.max(start, it.start),
        end: it.end ?? this.now,
        byHand: true,
      })),
      start,
      end: start + SHOWN,
    };
  }

  /** A client gives a number to a node that is up. */
  #give(): void {
    const { value, node } = this.#next;
    const up = this.nodes.filter((it) => !this.#down.has(it));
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

  /** Frees the slot after the newest number's; what is lost is not forgotten. */
  #makeRoom(): void {
    const lost = new Set(this.#values.filter((it) => this.#isLacked(it)));
    const kept = [...lost].filter(({ slot }) => slot !== undefined);
    if (kept.length > KEPT) kept[0].slot = undefined;
    const taken = new Set(kept.map(({ slot }) => slot));
    do this.#free = (this.#free + 1) % SLOTS; while (taken.has(this.#free));
    this.#values = this.#values.filter((it) =>
      lost.has(it) || it.slot !== undefined && it.slot !== this.#free
    );
  }

  #isLacked(value: Value): boolean {
    return this.nodes.some((node) =>
      !this.#down.has(node) && this.#slotOf(value, node) === "lacks"
    );
  }

  /** What is on a link that is cut gets no further than its middle. */
  #loseAtCuts(): void {
    for (const { id, from, to, sent, lost } of this.#flights.values()) {
      const isCut = this.#cuts.has([from, to].toSorted().join());
      if (isCut && lost === undefined && this.now >= sent + LATENCY / 2) {
        this.lose(id);
      }
    }
  }

  #see({ type, time, packet }: JournalEvent): void {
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
    for (const it of this.#values) {
      if (flight.values.includes(it.value)) it.known.add(dest);
    }
  }

  #mark(): void {
    const hasTrouble = this.#down.size + this.#cuts.size > 0;
    const last = this.#trouble.at(-1);
    const isOver = last === undefined || last.end !== undefined;
    if (hasTrouble && isOver) this.#trouble.push({ start: this.now });
    else if (!hasTrouble && last !== undefined) last.end ??= this.now;
  }

  #count(): void {
    const { now, lacking } = this;
    const count = lacking.reduce((sum, [, count]) => sum + count, 0);
    for (const node of this.#restarted) {
      if (!lacking.some(([it]) => it === node)) this.#restarted.delete(node);
    }
    if (this.#steps.at(-1)?.[1] !== count) this.#steps.push([now, count]);
    const start = now - SHOWN;
    // The last one before is still in force when the strip begins.
    const first = this.#steps.findLastIndex(([at]) => at <= start);
    if (first > 0) this.#steps = this.#steps.slice(first);
    this.#trouble = this.#trouble.filter(({ end = now }) => end >= start);
    for (const { id, lost = now } of this.#flights.values()) {
      if (lost < now - FADES) this.#flights.delete(id);
    }
  }

  #slotOf({ value, at, known }: Value, node: string): Slot {
    if (known.has(node)) {
      const hasAll = this.nodes.every((it) =>
        this.#down.has(it) || known.has(it)
      );
      return hasAll ? "all" : "has";
    }
    const soon = at + 2 * STEP;
    // What was missed is missed until it is there, though it is sent again.
    const comes = this.#flights.values().some((it) =>
      it.to === node && it.lost === undefined && it.sent <= soon &&
      it.values.includes(value)
    );
    // Who compares notes can't find what was forgotten by everybody.
    const isGone = this.compares && known.size === 0;
    // It takes a moment until the others are told.
    return comes || isGone || this.now < soon ? "none" : "lacks";
  }

  #nodeNow(name: string): NodeNow {
    if (this.#down.has(name)) return { name, is: "down", byHand: true };
    const rim = Array.from({ length: SLOTS }, (): Slot => "none");
    for (const it of this.#values) {
      if (it.slot !== undefined) rim[it.slot] = this.#slotOf(it, name);
    }
    return { name, is: "up", rim };
  }

  #handedOver(): MessageNow[] {
    const { value, node, at } = this.#next;
    const share = 1 - (at - this.now) / HANDED;
    if (share < 0 || this.#down.has(node)) return [];
    return [{ id: -value, from: "c0", to: node, share, token: `${value}` }];
  }

  #underWay(): MessageNow[] {
    const { now } = this;
    return [...this.#flights.values()].map((it) => {
      const { id, from, to, sent, lost, values, isQuestion } = it;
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
        ...lost !== undefined && { lost: Math.min(1, (now - lost) / FADES) },
      };
    });
  }
}

/** The numbers in a message of the lesson's program. */
function valuesIn({ runs }: Body): number[] {
  if (!Array.isArray(runs)) return [];
  return runs.flatMap((run: unknown) =>
    Array.isArray(run) && Array.isArray(run[2]) ? run[2] : []
  ).filter((it) => typeof it === "number");
}
