/**
 * What came of a run, in a few words, and what it cost.
 *
 * @module
 */
import { counted } from "../../checkers/findings/words.ts";
import { type Validity } from "../../checkers/result.ts";
import { list, plain } from "../../checkers/findings/sentence.ts";
import { duration } from "../ui/scale.ts";
import { type Figure, type RunDocument } from "../run/document.ts";
import { ValuesNow } from "../ring/values_now.ts";
import { longWords } from "../ring/token_text.ts";
import { lostValues } from "../causes/about.ts";

/** What holds if a run of a workload is valid. */
const holds: Readonly<Record<string, string>> = {
  "echo": "Every answer is right",
  "unique-ids": "No id was given twice",
  "broadcast": "Every number reached everyone",
  "g-set": "Every element reached everyone",
  "g-counter": "Every sum is right",
  "pn-counter": "Every sum is right",
  "kafka": "Every log is complete and in order",
  "lin-kv": "Every answer is as if there were one node",
  "txn-list-append": "Nobody saw half a transaction",
  "txn-rw-register": "Nobody saw half a transaction",
};

/** What holds, as a headline. */
export function whatHolds(
  { workload, forgiven }: Pick<RunDocument, "workload" | "forgiven">,
): string {
  if (forgiven) {
    const all = counted(forgiven.of, "number");
    return `${forgiven.count} of ${all} got lost, which is forgiven`;
  }
  return Object.hasOwn(holds, workload) ? holds[workload] : "Nothing is wrong";
}

/** Why losses don't count, if some don't. */
export const whyForgiven = ({ forgiven }: RunDocument): string | undefined =>
  forgiven &&
  `--forgive-victims excuses ${forgiven.count} of ${forgiven.of}, which only killed nodes had`;

/** A verdict without its reasons. */
export const wordsOf = (valid: Validity): string =>
  valid === true
    ? "It holds"
    : valid === false
    ? "It does not hold"
    : "Nobody can tell";

/** The verdict, as it stands above the cluster: `15 numbers got lost`. */
export function verdictOf(run: RunDocument): string {
  const { valid, findings, forgiven } = run;
  if (valid === true && forgiven) {
    return `It holds, ${forgiven.count}\u00a0excused`;
  }
  if (valid !== false) return wordsOf(valid);
  const lost = lostValues(run).length;
  if (lost > 0) return `${counted(lost, "number")} got lost`;
  return findings.length === 0
    ? wordsOf(valid)
    : `${counted(findings.length, "thing")} went wrong`;
}

/** What stands on the tokens of a run, where that is not a whole value. */
export const tokensOf = (run: RunDocument): string | undefined =>
  longWords(ValuesNow.of(run)?.spread.values.map(({ value }) => value) ?? []);

/** What a run came to, beside what is asked for. */
export interface Fact {
  readonly text: string;
  readonly beside: readonly Limit[];
}

/** What fly.io asks for in one of its challenges, or what anybody would. */
export interface Limit {
  /** `3d allows 30` */
  readonly text: string;
  readonly isMissed: boolean;
}

const NO_TIME = duration(0);

const after = (time: string): string =>
  time === NO_TIME ? "at once" : `after ${time}`;

const COST = "messages between servers";

/** Two figures of the same thing are one sentence. */
const sentences: readonly {
  readonly names: readonly string[];
  readonly say: (...values: readonly string[]) => string;
}[] = [
  {
    names: [COST],
    say: (count) => `${count} messages a request`,
  },
  {
    names: ["median until stable", "longest until stable"],
    // What clients read says it: a number that was late may be missed by none.
    say: (half, all) =>
      all === NO_TIME
        ? "No number was late for a read"
        : `Half the numbers reached all readers ${
          half === NO_TIME ? "without delay" : `within ${half}`
        }, the slowest ${after(all)}`,
  },
  {
    names: ["median latency", "highest latency"],
    say: (half, all) =>
      all === NO_TIME
        ? "Every request was answered at once"
        : `Half the requests were answered ${after(half)}, the slowest ${
          after(all)
        }`,
  },
];

/** So many messages for each node are more than it takes to tell them all. */
const MANY = 5;
const spreads: ReadonlySet<string | undefined> = new Set([
  "broadcast",
  "g-set",
]);

/** Why a request costs far more messages than there are nodes. */
function wasteOf({ figures, nodes = [], workload }: Measured): Limit[] {
  const { value = 0 } = figures.find(({ name }) => name === COST) ?? {};
  if (nodes.length === 0 || value <= MANY * nodes.length) return [];
  const text = spreads.has(workload)
    ? "each value is sent again and again"
    : `far more than the ${nodes.length} nodes there are`;
  return [{ text, isMissed: true }];
}

type Measured =
  & Pick<RunDocument, "figures">
  & Partial<Pick<RunDocument, "nodes" | "workload">>;

export function factsOf(run: Measured): Fact[] {
  const { figures } = run;
  const byName = new Map(figures.map((it) => [it.name, it]));
  const told = new Set(sentences.flatMap(({ names }) => names));
  const facts = sentences.flatMap(({ names, say }): Fact[] => {
    const found = names.flatMap((name) => byName.get(name) ?? []);
    if (found.length < names.length) return found.map(plainly);
    return [{
      text: say(...found.map(valueOf)),
      beside: [
        ...names.includes(COST) ? wasteOf(run) : [],
        ...besideOf(found),
      ],
    }];
  });
  return [
    ...facts,
    ...figures.filter(({ name }) => !told.has(name)).map(plainly),
  ];
}

const valueOf = ({ value, unit }: Pick<Figure, "value" | "unit">): string =>
  unit === "ms" ? duration(value) : String(+value.toFixed(1));

const plainly = (figure: Figure): Fact => ({
  text: `${figure.name}: ${valueOf(figure)}`,
  beside: besideOf([figure]),
});

/** Figures with what is beside them, by the challenges that have it. */
function byChallenge(figures: readonly Figure[]) {
  const all = figures.flatMap(({ beside, ...figure }) =>
    beside.map((it) => ({ ...it, ...figure }))
  );
  return Map.groupBy(all, ({ challenge }) => challenge);
}

/** What is asked of figures of the same thing, for each challenge. */
const besideOf = (figures: readonly Figure[]): Limit[] =>
  [...byChallenge(figures)].flatMap(([name, its]): Limit[] => {
    const asked = its.flatMap(({ asked, unit }) =>
      asked === undefined ? [] : [valueOf({ value: asked, unit })]
    );
    if (asked.length === 0) return [];
    const isMissed = its.some(({ value, asked = Infinity }) =>
      !(value < asked)
    );
    const words = `${name} allows ${plain(list(asked))}`;
    return [{ text: isMissed ? `${words}, missed` : words, isMissed }];
  });

/** What others reached, a line for each of fly.io's challenges. */
export const bestOf = ({ figures }: Pick<RunDocument, "figures">): string[] =>
  [...byChallenge(figures)].flatMap(([name, its]) => {
    const best = its.flatMap(({ best, unit }) =>
      best === undefined
        ? []
        : [valueOf({ value: best, unit }) + (unit === "ms" ? "" : " messages")]
    );
    return best.length === 0
      ? []
      : [`The best known of ${name} reached ${plain(list(best))}`];
  });

/** What was asked of the cluster, in a line: `5 nodes, 10 requests a second`. */
export function termsOf({ nodes, settings, faults }: RunDocument): string {
  const setting = new Map(settings.map(({ name, value }) => [name, value]));
  const [rate, latency] = ["rate", "latency"].map((it) => setting.get(it));
  const dist = setting.get("latency-dist") ?? "constant";
  const happened = [
    ["partition", "links are cut"],
    ["kill", "nodes are killed"],
    ["pause", "nodes are paused"],
  ].flatMap(([kind, words]) =>
    faults.some((it) => it.kind === kind) ? [words] : []
  );
  return [
    ...nodes.length > 0 ? [counted(nodes.length, "node")] : [],
    ...rate === undefined ? [] : [`${rate} requests a second`],
    ...latency === undefined
      ? []
      : [`a message takes ${dist === "constant" ? "" : "about "}${latency} ms`],
    ...happened,
    ...mishapsOf({
      pLoss: Number(setting.get("p-loss")),
      pDuplicate: Number(setting.get("p-duplicate")),
      clockSkew: Number(setting.get("clock-skew")),
    }),
  ].join(", ");
}

/** Trouble that lasts for the whole run: `2 messages in 100 get lost`. */
export const mishapsOf = (
  { pLoss = 0, pDuplicate = 0, clockSkew = 0 },
): string[] => [
  ...pLoss > 0 ? [`${share(pLoss)} get lost`] : [],
  ...pDuplicate > 0 ? [`${share(pDuplicate)} arrive twice`] : [],
  ...clockSkew > 0 ? ["clocks are wrong"] : [],
];

/** `2 messages in 100`, for a probability. */
function share(p: number): string {
  const of =
    [100, 1000, 10_000, 1e5, 1e6].find((it) =>
      Math.abs(p * it - Math.round(p * it)) < 1e-6
    ) ?? 1e6;
  const count = Math.round(p * of);
  return `${counted(count, "message")} in ${of.toLocaleString("en")}`;
}
