/**
 * Generates the records of small register histories in the styles of various
 * recorders.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

type Event = Record<string, unknown>;

const EVENT_COUNT = 30;
const CLIENT_COUNT = 3;
const VALUE_COUNT = 4;

/** Functions from an event's position to its time. */
const CLOCKS: readonly ((position: number) => unknown)[] = [
  () => undefined,
  (i) => 1000 * i,
  (i) => 3e9 + 123_456_789 * i,
  (i) => 5e12 + 1e6 * i,
  (i) => 1.7e12 + i,
  (i) => 1_700_000_000_000_000_000n + 50_001n * BigInt(i),
  (i) => 0.125 + i / 4,
  (i) => 1e8 * i - (i % 7 === 6 ? 1e8 + 5 : 0),
  (i) => new Date(1.7e12 + 20 * i).toISOString(),
];

const SPELLINGS: readonly ((n: number) => unknown)[] = [
  (n) => n,
  (n) => n,
  (n) => n - 2,
  (n) => `é "${n}"`,
  (n) => ["2", "2.0", "ok", "timeout"][n],
  (n) => 2n ** 60n + BigInt(n),
];

const ERRORS = [undefined, null, "", "timeout", [22, "no"], [20, "no"], {
  a: 1,
}];

/** Returns a history that is usually, but not always, linearizable. */
export function registerRecords(random: Random): Event[] {
  const spell = random.pick(SPELLINGS);
  const keyOf = random.pick([undefined, ...SPELLINGS]);
  const isNamed = random.chance(0.3);
  const initial = random.pick([null, null, spell(0), spell(1)]);
  const faultRate = random.pick([0, 0, 0.1]);
  const anyValue = () => spell(random.integer(VALUE_COUNT));
  const state = new Map<unknown, unknown>();
  const pending = new Map<number, Event>();

  const begin = (client: number): Event => {
    const f = random.pick(["read", "read", "write", "cas"]);
    const key = keyOf?.(random.integer(2));
    const wrap = (data: unknown) => key === undefined ? data : [key, data];
    const process = isNamed && client > 0 ? `c${client}` : client;
    const before = state.get(key) ?? initial;
    const [from, to] = [anyValue(), anyValue()];
    const value = wrap({ read: null, write: to, cas: [from, to] }[f]);
    const completion: Event = { type: "ok", process, f, value };
    if (random.chance(0.15) || f === "cas" && from !== before) {
      completion.type = random.pick(["fail", "info"]);
      completion.error = random.chance(faultRate) ? [22] : "timeout";
      if (random.chance(0.2)) completion.error = random.pick(ERRORS);
      if (random.chance(0.2)) completion.value = random.pick([null, undefined]);
    } else if (f === "read") {
      completion.value = wrap(random.chance(faultRate) ? to : before);
    } else state.set(key, to);
    pending.set(client, completion);
    return { type: "invoke", process, f, value };
  };

  const events: Event[] = [];
  while (events.length < EVENT_COUNT) {
    const client = random.integer(CLIENT_COUNT);
    const completion = pending.get(client);
    pending.delete(client);
    events.push(completion ?? begin(client));
    if (!random.chance(0.03)) continue;
    const value = random.pick([undefined, "n1", ["a", ["b", { c: [] }]]]);
    events.push({ type: "info", process: "nemesis", f: "kill", value });
  }
  return withDetails(events, random);
}

/** Adds optional fields to events, and shuffles the fields. */
function withDetails(events: readonly Event[], random: Random): Event[] {
  const clock = random.pick(CLOCKS);
  const indexStep = random.pick([undefined, 1, 3]);
  const extras = ["node", "final", "id", "host", "latency_ms"]
    .filter(() => random.chance(0.1));
  const isShuffled = random.chance(0.3);
  return events.map((event, i) => {
    const fields = Object.entries({
      index: indexStep && indexStep * i,
      time: clock(i),
      ...event,
    });
    for (const name of extras) {
      if (random.chance(0.8)) fields.push([name, random.pick(["n1", i, null])]);
    }
    return Object.fromEntries(isShuffled ? random.shuffle(fields) : fields);
  });
}

const ODD_FIELDS = ("type process f value value value value time index error " +
  "key status id Node start result timed_out error_text state seen user").split(
    " ",
  );

const ODD_VALUES: readonly unknown[] = [
  undefined,
  ...JSON.parse(`[
    null, true, false, 0, 1, -1, 0.5, 1099511627776, "", "1", "x",
    "ok", "fail", "info", "invoke", "read", "cas", "get", "nemesis",
    "not-found", "mismatch", "timeout",
    [], [1], [0, null], [null, 1], [0, 1], [0, "1"], [0, [1, 2]], [0, 1, 2],
    [0, [null, 1]], [0, [1]], [[0], 1], {}, { "value": 1 }
  ]`),
];

/** Removes an event, or changes a field of one event or of many. */
export function damage(events: readonly Event[], random: Random): Event[] {
  const victim = random.integer(events.length);
  if (random.chance(0.05)) return events.toSpliced(victim, 1);
  const change = { [random.pick(ODD_FIELDS)]: random.pick(ODD_VALUES) };
  const { type, f } = events[victim];
  const isSystematic = random.chance(0.3);
  return events.map((event, i) =>
    i === victim || isSystematic && event.type === type && event.f === f
      ? { ...event, ...change }
      : event
  );
}
