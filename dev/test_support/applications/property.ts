/**
 * The property that a correct database's log is never Invalid, with or without
 * the advice that `check` gives, and its twin with a planted anomaly.
 *
 * @module
 */
import assert from "node:assert/strict";
import { check, HistoryError, readHistory } from "@glomers/checkers";
import { Random } from "@glomers/common/random";
import { chunksOf } from "../histories/recordings/cases.ts";
import {
  APPLICATIONS,
  type Database,
  type Plan,
  plantDirtyRead,
  Recorder,
  runApplication,
} from "./applications.ts";
import { anyLayout, formatLog } from "./layouts.ts";

/** The number of times that a user adds what a message proposes. */
const MAX_ROUNDS = 4;

interface Command {
  readonly map: readonly string[];
  readonly initial?: unknown;
}

interface Answer {
  readonly valid: boolean | "unknown" | "refused";
  readonly text: string;
  readonly suggestions: readonly string[];
}

/** The verdicts that the advice led to. */
export interface Outcome {
  readonly application: string;
  readonly correct: Answer["valid"];
  readonly planted: Answer["valid"];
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

  async function followAdvice(forbidden: boolean): Promise<Answer["valid"]> {
    const text = formatLog(recorder.log, layout);
    let command: Command | undefined = first;
    let valid: Answer["valid"] = "unknown";
    let isPasted = false;
    for (let round = 0; command && round < MAX_ROUNDS; round++) {
      const answer: Answer = await answerTo(text, level, command);
      const report: string =
        `${seed} at ${level}, ${JSON.stringify({ plan, command })}\n` +
        `${answer.valid}: ${answer.text}\n${text}`;
      assert.notEqual(answer.valid, forbidden, report);
      assert.ok(!isPasted || answer.valid !== "refused", report);
      valid = answer.valid;
      isPasted = answer.suggestions.length > 0;
      command = advised(command, answer, database);
    }
    return valid;
  }
  const correct = await followAdvice(false);
  await plantDirtyRead(recorder);
  return {
    application: plan.application,
    correct,
    planted: await followAdvice(true),
  };
}

async function answerTo(
  text: string,
  level: string,
  { map, initial }: Command,
): Promise<Answer> {
  try {
    const history = await readHistory(chunksOf(text), { map });
    const { valid, findings = [], explanation = [], suggestions = [] } = check(
      history,
      "rw-register",
      { consistencyModels: [level], initial },
    );
    const headline = findings.at(0)?.headline.filter((part) =>
      typeof part === "string"
    );
    return { valid, text: [headline, ...explanation].join("\n"), suggestions };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const { message, suggestions = [] } = error;
    return { valid: "refused", text: message, suggestions };
  }
}

/** Returns the command that an answer leads with, if it proposes one. */
function advised(
  command: Command,
  { valid, text, suggestions }: Answer,
  { name }: Database,
): Command | undefined {
  if (typeof valid === "boolean") return undefined;
  const entries = text.includes("add --database")
    ? [`database=${name}`]
    : suggestions;
  if (entries.length > 0) {
    return { ...command, map: [...command.map, ...entries] };
  }
  return text.includes("--initial any") && command.initial === undefined
    ? { ...command, initial: "any" }
    : undefined;
}
