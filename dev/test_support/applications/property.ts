/**
 * The property that a correct database's log is never Invalid, and that the same
 * log with a planted fault is never Valid. Both hold with and without the advice
 * that `check` gives, for a user who answers its questions truthfully.
 *
 * @module
 */
import assert from "node:assert/strict";
import {
  type Answer,
  check,
  HistoryError,
  readHistory,
} from "@glomers/checkers";
import { Random } from "@glomers/common/random";
import { chunksOf } from "../histories/recordings/cases.ts";
import {
  APPLICATIONS,
  type Database,
  type Logged,
  type Plan,
  Recorder,
  runApplication,
} from "./applications.ts";
import { type Fault, FAULTS, withFault } from "./faults.ts";
import { anyLayout, formatLog, type Layout } from "./layouts.ts";

/** The number of times that a user adds what a message proposes. */
const MAX_ROUNDS = 4;

interface Command {
  readonly map: readonly string[];
  readonly initial?: unknown;
}

interface Response {
  readonly valid: boolean | "unknown" | "refused";
  readonly text: string;
  readonly suggestions: readonly string[];
  readonly answers: readonly Answer[];
}

/** What the user knows about a log. */
interface Truth {
  readonly database: Database;
  readonly plan: Plan;
  readonly layout: Layout;
}

/** The verdicts that the advice led to. */
export interface Outcome {
  readonly application: string;
  readonly correct: Response["valid"];
  /** It has only the faults that the log can show, and that the level forbids. */
  readonly planted: ReadonlyMap<Fault, Response["valid"]>;
}

/** Runs the application of a seed, and asserts the property and its twin. */
export async function checkApplication(
  database: Database,
  seed: string,
): Promise<Outcome> {
  const random = new Random(seed);
  const plan: Plan = {
    application: random.pick(Object.keys(APPLICATIONS)) as Plan["application"],
    logsSetup: random.pick([true, false]),
    startsEqual: random.pick([true, false]),
    keys: 1 + random.integer(4),
    transactions: random.pick([2, 4, 8, 30]),
    autocommit: random.pick([0, 0, 0.5]),
  };
  const layout = anyLayout(random);
  const recorder = new Recorder(database);
  await runApplication(recorder, plan, random);
  const level = layout.hasTimes
    ? database.guarantee
    : database.guarantee.replace(/^(strict|strong)-/, "");
  const first: Command = {
    map: [
      ...layout.grouping === "both" || layout.grouping === "ID"
        ? ["transaction=txn_id"]
        : ["transaction=none"],
      ...random.pick([[], [`database=${database.name}`]]),
    ],
    initial: plan.logsSetup
      ? random.pick([undefined, null])
      : random.pick([undefined, undefined, plan.startsEqual ? 100 : "any"]),
  };

  const truth = { database, plan, layout };

  async function followAdvice(
    log: readonly Logged[],
    forbidden: boolean,
  ): Promise<Response["valid"]> {
    const text = formatLog(log, layout);
    let command: Command | undefined = first;
    let valid: Response["valid"] = "unknown";
    let isPasted = false;
    for (let round = 0; command && round < MAX_ROUNDS; round++) {
      const response: Response = await responseTo(text, level, command);
      const report: string =
        `${seed} at ${level}, ${JSON.stringify({ plan, command })}\n` +
        `${response.valid}: ${response.text}\n${text}`;
      assert.notEqual(response.valid, forbidden, report);
      assert.ok(!isPasted || response.valid !== "refused", report);
      valid = response.valid;
      isPasted = response.suggestions.length > 0;
      command = advised(command, response, truth);
    }
    return valid;
  }
  const correct = await followAdvice(recorder.log, false);
  const planted = new Map<Fault, Response["valid"]>();
  for (const fault of Object.keys(FAULTS) as Fault[]) {
    if (!isVisible(fault, truth)) continue;
    const mayShareRow = fault !== "lost increment" || showsIncrements(truth);
    const log = await withFault(recorder, plan, fault, mayShareRow, random);
    planted.set(fault, await followAdvice(log, true));
  }
  return { application: plan.application, correct, planted };
}

/** Checks whether the log can show a fault, and the database's level forbids it. */
function isVisible(fault: Fault, { database, plan, layout }: Truth): boolean {
  const allowsLostUpdates = database.guarantee === "read-committed";
  return {
    "dirty read": true,
    "lost update": !allowsLostUpdates,
    "duplicate": !allowsLostUpdates && plan.application !== "upserts",
    "lost increment": layout.difference !== undefined,
  }[fault];
}

/**
 * Checks whether a lost increment shows among the application's own writes.
 * Without times, each increment may have followed another write of its base. And
 * an increment of a flag that is 0 stores its own difference.
 */
const showsIncrements = ({ plan: { application }, layout }: Truth): boolean =>
  application === "RETURNING" ||
  layout.hasTimes && (application !== "flags" || layout.difference !== "value");

/**
 * Asserts that enough verdicts are definite, because a checker that always
 * answers Unknown has the property too. Returns a sentence with the shares.
 */
export function assertDecisive(outcomes: readonly Outcome[]): string {
  const shareOf = (verdicts: readonly unknown[], wanted: boolean): number =>
    verdicts.filter((verdict) => verdict === wanted).length / verdicts.length;
  const valid = shareOf(outcomes.map(({ correct }) => correct), true);
  // A lost increment is only ever a question.
  const anomalies = outcomes.flatMap(({ planted }) =>
    [...planted].filter(([fault]) => fault !== "lost increment")
  );
  const invalid = shareOf(anomalies.map(([, verdict]) => verdict), false);
  const summary =
    `${
      Math.round(100 * valid)
    }% of ${outcomes.length} correct logs are Valid, ` +
    `and ${
      Math.round(100 * invalid)
    }% of ${anomalies.length} with an anomaly are Invalid`;
  assert.ok(valid >= 0.6 && invalid >= 0.7, summary);
  return summary;
}

async function responseTo(
  text: string,
  level: string,
  { map, initial }: Command,
): Promise<Response> {
  try {
    const history = await readHistory(chunksOf(text), { map });
    const {
      valid,
      findings = [],
      explanation = [],
      suggestions = [],
      answers = [],
    } = check(history, "rw-register", { consistencyModels: [level], initial });
    const headline = findings.at(0)?.headline.filter((part) =>
      typeof part === "string"
    );
    const message = [headline, ...explanation].join("\n");
    return { valid, text: message, suggestions, answers };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const { message, suggestions, answers } = error;
    return { valid: "refused", text: message, suggestions, answers };
  }
}

/** Returns the command of the true answer to a question, or else of a proposal. */
function advised(
  command: Command,
  { valid, text, suggestions, answers }: Response,
  truth: Truth,
): Command | undefined {
  if (typeof valid === "boolean") return undefined;
  if (answers.length === 0) {
    const named = (["key", "value"] as const)
      .filter((role) =>
        valid === "refused" && text.includes(`--map ${role}=FIELD`)
      )
      .map((role) => `${role}=${truth.layout[role]}`);
    const added = suggestions.length > 0 ? suggestions : named;
    const map = [...command.map, ...added];
    return added.length > 0 ? { ...command, map } : undefined;
  }
  const entries = answers.map(({ flags }) => entriesOf(flags))
    .find((entries) => entries.every((entry) => isTrue(entry, truth)));
  if (entries === undefined) return undefined;
  const start = entries.find((entry) => entry.startsWith("initial="));
  if (start === undefined) {
    return { ...command, map: [...command.map, ...entries] };
  }
  const [, value] = start.split("=");
  return { ...command, initial: value === "any" ? value : JSON.parse(value) };
}

/** Returns flags as entries, such as `initial=null` for `--initial null`. */
const entriesOf = (flags: readonly string[]): string[] =>
  flags.flatMap((value, i) =>
    i % 2 === 0
      ? []
      : flags[i - 1] === "--map"
      ? [value]
      : [`${flags[i - 1].slice("--".length)}=${value}`]
  );

/** Checks what a question asks. The roles of other columns are taken on trust. */
function isTrue(entry: string, { database, plan, layout }: Truth): boolean {
  const [name, value] = entry.split("=");
  const hasCondition = /guarded|locking/.test(plan.application);
  switch (name) {
    case "database":
      return value === database.name;
    case "initial":
      if (plan.logsSetup) return value === "null";
      return value === "any" || plan.startsEqual && value === "100";
    case "key":
      return value === layout.key;
    case "key-part":
      return false;
    case "value":
      return value === layout.value;
    case "ignore":
    case "previous":
      return [layout.key, layout.value, layout.difference]
        .every((column) => column !== value);
    case "update.0":
      return value === (hasCondition ? "fail" : "absent");
    case "insert.exists":
      return value === (plan.application === "upserts" ? "ok" : "fail");
    default:
      return true;
  }
}
