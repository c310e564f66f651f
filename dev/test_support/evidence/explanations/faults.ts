/**
 * The conditions under which the description of a fault is true.
 *
 * @module
 */
import { isFault, type Message, timeOf } from "../recorded.ts";
import {
  isClient,
  isSame,
  lastWrite,
  positionOf,
  replyTo,
  senderOf,
  type SentenceRule,
  type Statement,
  storedBy,
} from "./statement.ts";

/** The largest difference between two records of one time, in ms. */
const ROUNDING = 1e-5;

const isAt = ({ entry }: Statement, time: number): boolean =>
  Math.abs(entry.at - time) <= ROUNDING;

/** Checks that a text such as `1.250 s` is a time in ms, rounded to its digits. */
function isTime(text: string, ms: number): boolean {
  if (ms === Infinity) return text === "the end of the run";
  if (text.endsWith(" ms")) {
    return parseFloat(text) === Number(ms.toPrecision(2));
  }
  const digits = /\.(\d+) s$/.exec(text)?.[1].length ?? 0;
  return Math.abs(1000 * parseFloat(text) - ms) <=
    500 / 10 ** digits + ROUNDING;
}

/** Returns when a fault ended, or NaN if the entry misstates its start or end. */
function endOf(
  statement: Statement,
  nodes: readonly string[],
  action: string,
  ...endings: string[]
): number {
  const { history, events, entry } = statement;
  const own = history.filter((event) =>
    isFault(event) && nodes.every((node) => [event.value].flat().includes(node))
  );
  const start = own.find((event) =>
    event.f === action && events.includes(event)
  );
  if (!start || !isAt(statement, timeOf(start))) return NaN;
  const end = own.find(({ f, index }) =>
    index > start.index && endings.includes(f)
  );
  return entry.until === (end && timeOf(end)) ? entry.until ?? Infinity : NaN;
}

function isPartition(
  statement: Statement,
  links: readonly string[][],
  until: string,
  loss: string,
): boolean {
  const ends = links.map((link) => endOf(statement, link, "cut", "heal"));
  const lost = statement.messages.flatMap((message) =>
    message.dropped.filter(({ time, reason }) =>
      reason === "cut off" && time >= statement.entry.at - ROUNDING &&
      time <= ends[0] + ROUNDING &&
      links.some((link) =>
        link.includes(message.dest) &&
        link.includes(senderOf(statement, message))
      )
    ).map(() => message)
  );
  if (!ends.every((end) => isTime(until, end))) return false;
  if (lost.length === 0) return loss === "no message";
  if (lost.length === 1) return lost[0] === statement.named[0];
  const [, count = "", types = ""] = /^(\S+) messages \((.*)\)$/.exec(loss) ??
    [];
  return Number(count.replaceAll(",", "")) === lost.length &&
    isSame(
      itemsOf(types).sort(),
      [...new Set(lost.map(({ body }) => body.type))].sort(),
    );
}

const itemsOf = (list: string): string[] => list.split(/, | and /);

/** Checks that a cited event has an action and some fields in its value. */
const records = (
  { events }: Statement,
  action: string,
  fields: object,
): boolean =>
  events.some(({ f, value }) =>
    f === action &&
    Object.entries(fields).every(([name, field]) =>
      Object(value)[name] === field
    )
  );

const isDelayed = (
  statement: Statement,
  { id, sent, delivered }: Message,
  took: string,
): boolean =>
  records(statement, "delay", { message: id }) &&
  isTime(took, delivered[0] - sent[0]);

const partyOf = (id: string): string => isClient(id) ? "client" : id;

/** The action and the possible numbers of arrivals for each fate of a message. */
const FATES: Readonly<Record<string, readonly [string, number, number]>> = {
  "lost": ["drop", 0, 0],
  "lost, but a copy arrived": ["drop", 1, Infinity],
  "delayed, and never arrived": ["delay", 0, 0],
  "duplicated, and never arrived": ["duplicate", 0, 0],
  "duplicated, and one copy arrived": ["duplicate", 1, 1],
};

export const FAULT_RULES: readonly SentenceRule[] = [
  [/^The fault “.+” affected (.+) until (.+)$/, (statement, nodes, until) => {
    const { events, entry } = statement;
    const values = JSON.stringify(events.map(({ value }) => value));
    return events.every(isFault) && isAt(statement, timeOf(events[0])) &&
      isTime(
        until,
        entry.until === undefined ? Infinity : Math.max(...events.map(timeOf)),
      ) &&
      (nodes === "the cluster" ||
        itemsOf(nodes).every((node) => values.includes(`"${node}"`)));
  }],
  [
    /^(\w+) was paused until (.+)$/,
    (statement, node, until) =>
      isTime(until, endOf(statement, [node], "pause", "resume", "kill")),
  ],
  [
    /^(\w+) (crashed|lost power|was killed), and (?:stayed down|restarted at (.+))$/,
    (statement, node, verb, when = "the end of the run") => {
      const end = endOf(statement, [node], "kill", "start");
      return (verb === "crashed") === (statement.events[0]?.kind === "crash") &&
        (when === "once" ? end - statement.entry.at < 0.01 : isTime(when, end));
    },
  ],
  [
    /^(\w+) was cut off from (.+) until (.+), which dropped (.+)$/,
    (statement, node, peers, until, loss) =>
      isPartition(
        statement,
        itemsOf(peers).map((peer) => [node, peer]),
        until,
        loss,
      ),
  ],
  [
    /^The links (.+) were cut until (.+), which dropped (.+)$/,
    (statement, links, until, loss) =>
      isPartition(
        statement,
        itemsOf(links).map((link) => link.split("–")),
        until,
        loss,
      ),
  ],
  [
    /^The clock of (\w+) jumped by (\S+) ms$/,
    (statement, node, by) =>
      records(statement, "skew", { node, by: Number(by) }),
  ],
  [
    /^(\w+) was asked to (add|remove) the member (\w+)$/,
    (statement, asked, verb, node) =>
      records(statement, `${verb}-member`, { node, asked }),
  ],
  [
    new RegExp(`^MESSAGE was (${Object.keys(FATES).join("|")})$`),
    (statement, fate) => {
      const [{ id, delivered: { length } }] = statement.named;
      const [action, fewest, most] = FATES[fate];
      return records(statement, action, { message: id }) && fewest <= length &&
        length <= most;
    },
  ],
  [
    /^(\S+) received MESSAGE (?:twice|(\d+) times)(?:, the second time at (.+))?$/,
    (statement, node, count = "2", again) => {
      const [{ dest, delivered }] = statement.named;
      return node === partyOf(dest) && delivered.length === Number(count) &&
        isAt(statement, delivered[0]) &&
        (again ? isTime(again, delivered[1]) : isAt(statement, delivered[1]));
    },
  ],
  [/^(\S+) sent MESSAGE, which took (.+)$/, (statement, node, took) => {
    const [late] = statement.named;
    return node === partyOf(late.src) && isAt(statement, late.sent[0]) &&
      isDelayed(statement, late, took);
  }],
  [
    /^(\S+) received MESSAGE before MESSAGE, which took (.+)$/,
    (statement, node, took) => {
      const [early, late] = statement.named;
      return node === partyOf(late.dest) && early.dest === late.dest &&
        early.delivered.some((time) => isAt(statement, time)) &&
        positionOf(statement, "recv", early) <
          positionOf(statement, "recv", late) &&
        isDelayed(statement, late, took);
    },
  ],
  [/^seq-kv answered MESSAGE from an outdated state$/, (statement) => {
    const [request] = statement.named;
    const latest = lastWrite(statement, request);
    const value = replyTo(statement, request)?.body.value;
    // An outdated state may happen to have the latest value.
    const isOld = value === undefined ||
      statement.messages.some((write) =>
        write.dest === "seq-kv" && write !== latest &&
        write.delivered[0] <= request.delivered[0] &&
        isSame(write.body.key, request.body.key) &&
        isSame(storedBy(write), value)
      );
    return request.dest === "seq-kv" && isAt(statement, request.delivered[0]) &&
      latest !== undefined && isOld;
  }],
];
