/**
 * Why a value never reached some nodes: what its messages say.
 *
 * @module
 */
import { type Finding } from "../../checkers/findings/finding.ts";
import { type Cause, type Step } from "../../checkers/findings/finding.ts";
import {
  list,
  say,
  type Token,
  token,
} from "../../checkers/findings/sentence.ts";
import {
  ARRIVED,
  CUT_OFF,
  DROPPED_BY_HAND,
  type Fault,
  type Messages,
  ROUNDING,
  type RunDocument,
  UNDELIVERED,
} from "../run/document.ts";
import {
  spreadOfValues,
  type SpreadValue,
} from "../workloads/values/values.ts";
import { isSet } from "./setting.ts";
import { named } from "./named.ts";

/** Says of each lost value where it went, and why no further. */
export function tellLostValues(run: RunDocument): (story: Finding) => Finding {
  if (run.messages === undefined) return (story) => story;
  const messages = asHeard(run.messages, run.faults);
  const values = new Map(
    spreadOfValues(run).values.map((it) => [`${it.value}`, it]),
  );
  return (story) => {
    const value = values.get(`${story.subject?.value}`);
    return value?.sentIn === undefined || value.lackedBy.length === 0
      ? story
      : new Way(run, messages, value, value.sentIn).retell(story);
  };
}

/** Where no queue waits for a killed node, the journal says that all arrived. */
function asHeard(messages: Messages, faults: readonly Fault[]): Messages {
  const { names, to, ended } = messages;
  const kills = faults.filter(({ kind }) => kind === "kill");
  const isUnheard = (i: number) =>
    kills.some(({ nodes, start, end = Infinity }) =>
      start < ended[i] && ended[i] < end - ROUNDING &&
      nodes.includes(names[to[i]])
    );
  const fate = messages.fate.map((it, i) =>
    it === ARRIVED && isUnheard(i) ? UNDELIVERED : it
  );
  return { ...messages, fate };
}

/** A node that lacks it, and the messages that should have brought it. */
interface Missed {
  readonly node: string;
  /** Positions of messages, none of which arrived. */
  readonly messages: readonly number[];
  /** The kill by which it forgot what it had. */
  readonly kill?: Fault;
}

/** The way of one value. */
class Way {
  readonly #source: string;
  readonly #has: readonly string[];
  readonly #missed: readonly Missed[];

  constructor(
    private readonly run: RunDocument,
    private readonly messages: Messages,
    private readonly value: SpreadValue,
    private readonly sentIn: readonly number[],
  ) {
    const { nodes, operations } = run;
    const { names, to, fate } = messages;
    this.#source = operations[value.operation].node ?? "";
    const lacks = new Set(value.lackedBy.map((i) => nodes[i]));
    this.#has = nodes.filter((node, i) =>
      !lacks.has(node) && !Number.isNaN(value.had[i])
    );
    this.#missed = [...lacks].map((node) => ({
      node,
      kill: run.faults.find(({ kind, nodes: victims, start }) =>
        kind === "kill" && victims.includes(node) &&
        start >= value.had[nodes.indexOf(node)]
      ),
      messages: sentIn.filter((i) =>
        names[to[i]] === node && fate[i] !== ARRIVED
      ),
    }));
  }

  retell(story: Finding): Finding {
    const value = story.subject ?? token(this.value.value);
    const lacks = this.#missed.map(({ node }) => node);
    const steps = [
      this.#given(value),
      ...this.#lost(),
      ...this.#forgotten(),
      ...this.#arrived(),
      ...this.#mended(value),
      ...this.#asked(value, lacks),
    ];
    return {
      ...story,
      headline: story.type === "missing"
        ? story.headline
        : this.#has.length === 0
        ? say`${value} is on no node any more`
        : this.#missed.every(({ kill }) => kill !== undefined)
        ? say`${named(lacks)} forgot ${value}`
        : this.#missed.some(({ kill }) => kill !== undefined)
        ? say`${named(lacks)} ${lacks.length > 1 ? "lack" : "lacks"} ${value}`
        : say`${value} never reached ${named(lacks)}`,
      steps: steps.toSorted((a, b) => a.at - b.at),
      cause: this.#notStored() ?? this.#noCopy() ?? this.#cause(lacks),
    };
  }

  #given(value: Token): Step {
    const { names, from, to } = this.messages;
    const { operation, start } = this.value;
    const source = this.#source;
    const told = new Set(
      this.sentIn.filter((i) => names[from[i]] === source)
        .map((i) => names[to[i]]),
    );
    const then = told.size === 0
      ? "and tells nobody"
      : say`and tells ${
        told.size === this.run.nodes.length - 1
          ? "all others"
          : list([...told].toSorted())
      }`;
    return {
      at: start,
      text:
        say`A client gives ${value} to ${source}, which says “got it” ${then}.`,
      operation,
    };
  }

  /** What was sent to those who lack it, by what became of it. */
  #lost(): Step[] {
    const { names, from, ended, sent, fate } = this.messages;
    const first = this.#missed.flatMap(({ node, messages }) =>
      messages.slice(0, 1).map((message) => ({ node, message }))
    );
    const alike = Map.groupBy(
      first,
      ({ message }) => `${fate[message]} ${from[message]}`,
    );
    return alike.values().map((all): Step => {
      const [{ message }] = all;
      const nodes = list(all.map(({ node }) => node));
      const sender = names[from[message]];
      return {
        at: Number.isNaN(ended[message]) ? sent[message] : ended[message],
        text: fate[message] === CUT_OFF
          ? say`The way from ${sender} to ${nodes} is cut. What was meant for ${
            all.length > 1 ? "them" : "it"
          } is gone.`
          : fate[message] === UNDELIVERED
          ? say`${nodes} ${are(all)} down, and can't hear it.`
          : say`On its way from ${sender} to ${nodes} it gets lost.`,
        message,
      };
    }).toArray();
  }

  /** Those who had it, and were killed. */
  #forgotten(): Step[] {
    const kills = Map.groupBy(
      this.#missed.filter(({ kill }) => kill !== undefined),
      ({ kill }) => kill?.start ?? NaN,
    );
    return kills.entries().map(([at, all]): Step => ({
      at,
      text: say`${list(all.map(({ node }) => node))} ${are(all)} killed, and ${
        all.length > 1 ? "forget" : "forgets"
      } it.`,
    })).toArray();
  }

  /** Who got it from others, as one step. */
  #arrived(): Step[] {
    const { nodes } = this.run;
    const others = this.#has.filter((node) => node !== this.#source);
    if (others.length === 0) return [];
    const at = Math.max(
      ...others.map((node) => this.value.had[nodes.indexOf(node)]),
    );
    return [{
      at,
      text: say`${list(others)} ${others.length > 1 ? "have" : "has"} it.`,
    }];
  }

  /** The end of what kept it from them, after which nobody sent it. */
  #mended(value: Token): Step[] {
    const { sent, fate } = this.messages;
    const tried = this.#missed.flatMap(({ messages }) => messages);
    const last = Math.max(...tried.map((i) => sent[i]));
    const isCut = tried.some((i) => fate[i] === CUT_OFF);
    const fault = this.run.faults.find(({ kind, start, end }) =>
      kind === (isCut ? "partition" : "kill") && start <= last &&
      end !== undefined && last <= end
    );
    return fault?.end === undefined || fault.end >= this.#goneAt() ? [] : [{
      at: fault.end,
      text: isCut
        ? say`The links work again. But nobody sends ${value} a second time.`
        : say`${list(fault.nodes)} ${
          are(fault.nodes)
        } back. But nobody sends ${value} a second time.`,
    }];
  }

  /** The reads at the end that missed it. */
  #asked(value: Token, lacks: readonly string[]): Step[] {
    const { operations } = this.run;
    const at = operations.findLastIndex(({ f, node = "", type }) =>
      f === "read" && type === "ok" && lacks.includes(node)
    );
    const read = operations[at];
    return read === undefined ? [] : [{
      at: read.end ?? read.start,
      text: say`${read.final ? "Everyone is asked for all values. " : ""}${
        list(lacks)
      } ${lacks.length > 1 ? "don't" : "doesn't"} have ${value}.`,
      operation: at,
    }];
  }

  /** Its node has a disk that loses nothing, and came back without it. */
  #notStored(): Cause | undefined {
    const { run } = this;
    const source = this.#source;
    const { type, end = NaN } = run.operations[this.value.operation];
    const kill = this.#missed.find(({ node }) => node === source)?.kill;
    const hasDisk = isSet(run, "disk") && !isSet(run, "wipe") &&
      !isSet(run, "p-corrupt");
    if (!hasDisk || type !== "ok" || kill === undefined) return undefined;
    const wasKept = run.operations.some(({ node, start, result }) =>
      node === source && start > kill.start && Array.isArray(result) &&
      result.includes(this.value.value)
    );
    const ms = Math.round(kill.start - end);
    return wasKept ? undefined : {
      type: "not-stored",
      text:
        say`${source} acknowledged it before it was stored: killed ${ms} ms later, it came back without it. Sync the disk, then answer.`,
    };
  }

  /** When all who had it had been killed; infinite if it never came to that. */
  #goneAt(): number {
    const { nodes } = this.run;
    const kills = this.#missed
      .filter(({ node }) => !Number.isNaN(this.value.had[nodes.indexOf(node)]))
      .map(({ kill }) => kill?.start ?? Infinity);
    return this.#has.length > 0 || kills.length === 0
      ? Infinity
      : Math.max(...kills);
  }

  /** Nobody was left who could have sent it again. */
  #noCopy(): Cause | undefined {
    const { run } = this;
    if (this.#goneAt() === Infinity) return undefined;
    const killed = "Every node that had it was killed";
    const remedy = wereAllDown(run, this.value.start)
      ? "Only a store or a disk helps, or"
      : "Pass it on sooner, keep it in a store or on a disk, or use";
    return {
      type: "no-copy",
      text: run.services.length > 0 || isSet(run, "disk")
        ? say`${killed}, and none got it back from a store or a disk.`
        : say`${killed}: no copy was left. ${remedy} \`--forgive-victims\`.`,
    };
  }

  /** Why they lack it, though no message with it is known to be lost. */
  #nothingLost(lacks: readonly string[]): Cause {
    const { names, from, to, sent, bodies } = this.messages;
    const { value, start } = this.value;
    // What no read confirms is not among `sentIn`: it may be another number.
    const written = new RegExp(
      `(?<!"(msg_id|in_reply_to)")[:,[] ?${
        RegExp.escape(JSON.stringify(value))
      }[,}\\]]`,
    );
    const mayBeSent = bodies.some((body, i) =>
      sent[i] >= start && this.#has.includes(names[from[i]]) &&
      lacks.includes(names[to[i]]) && written.test(body)
    );
    return mayBeSent
      ? {
        type: "not-kept",
        text: say`Either it was not sent to ${
          list(lacks)
        }, or it came and was not kept.`,
      }
      : {
        type: "never-sent",
        text: say`Nobody ever sent it to ${list(lacks)}.`,
      };
  }

  #cause(lacks: readonly string[]): Cause {
    const { names, from, fate } = this.messages;
    const forgot = this.#missed.filter(({ kill }) => kill !== undefined);
    const tried = this.#missed.filter(({ messages }) => messages.length > 0);
    const isGone = this.#has.length === 0;
    if (forgot.length > 0 && (tried.length === 0 || isGone)) {
      return {
        type: "forgotten",
        text: say`${
          list(forgot.map(({ node }) => node))
        } had it, and forgot it when killed. Nobody sent it again.`,
        lesson: "broadcast/3_compare_notes",
      };
    }
    if (tried.length === 0) return this.#nothingLost(lacks);
    const most = Math.max(...tried.map(({ messages }) => messages.length));
    const nodes = list(tried.map(({ node }) => node));
    const sendersOf = (all: readonly number[]) =>
      new Set(all.map((i) => names[from[i]]));
    if (
      tried.some(({ messages }) => sendersOf(messages).size < messages.length)
    ) {
      return {
        type: "given-up",
        text:
          say`It was sent to ${nodes} up to ${most} times in vain, then no more.`,
      };
    }
    const [first] = tried[0].messages;
    const senders = list(
      [...sendersOf(tried.flatMap(({ messages }) => messages))].toSorted(),
    );
    return {
      type: "never-repeated",
      text: say`${senders} sent it to ${nodes} once. That ${
        becameOf(fate[first])
      }, and nobody sent it again.`,
      lesson: "broadcast/2_until_heard",
    };
  }
}

/** Whether at some moment after `since` no node was alive. */
function wereAllDown({ nodes, faults }: RunDocument, since: number): boolean {
  const kills = faults.filter(({ kind }) => kind === "kill");
  const isDown = (node: string, at: number) =>
    kills.some(({ nodes, start, end = Infinity }) =>
      nodes.includes(node) && start <= at && at <= end
    );
  return kills.some(({ start }) =>
    start >= since && nodes.every((node) => isDown(node, start))
  );
}

const are = ({ length }: readonly unknown[]) => length > 1 ? "are" : "is";

function becameOf(fate: number): string {
  if (fate === CUT_OFF) return "was cut off";
  if (fate === UNDELIVERED) return "found them down";
  return fate === DROPPED_BY_HAND ? "was lost by hand" : "got lost";
}
