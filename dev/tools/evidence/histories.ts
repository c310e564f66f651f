/**
 * Verifies the findings of small random histories, whose anomalies have more
 * shapes than those of any program.
 *
 * @module
 */
import { check, type History, type Op } from "@glomers/checkers";
import { Random } from "@glomers/cluster";
import { verifyFindings } from "@glomers/test-support/evidence";
import { type Tally, tallyOf } from "./tally.ts";

const HISTORIES_PER_SEED = 300;
const CLIENTS = 3;
const EVENTS = 14;
const LEVELS: readonly string[] = [
  "monotonic-atomic-view",
  "read-atomic",
  "sequential",
  "serializable",
  "strong-session-serializable",
  "strict-serializable",
];

/** The models for which histories are generated. */
export const HISTORY_MODELS: readonly string[] = [
  "register",
  "rw-register",
  "list-append",
];

type MicroOperation = readonly [f: string, key: string, value: unknown];

/** Yields the tally of each check. */
export function* verifyHistories(
  models: readonly string[],
  seedCount: number,
): Generator<Tally> {
  for (const model of models) {
    for (let seed = 0; seed < seedCount * HISTORIES_PER_SEED; seed++) {
      const random = new Random(`evidence/${seed}`);
      const history = randomHistory(random, model);
      const options = model === "register"
        ? {}
        : { consistencyModels: [random.pick(LEVELS)] };
      const { findings = [] } = check(history, model, options);
      yield tallyOf(
        `histories/${model} ${seed}`,
        findings,
        verifyFindings(findings, history),
      );
    }
  }
}

/** Returns a store that loses some writes and serves some old versions. */
function faultyStore(
  random: Random,
  write: string,
): (key: string) => MicroOperation {
  const logs = new Map<string, number[]>();
  let value = 0;
  return (key) => {
    const log = logs.get(key) ?? [];
    if (random.chance(0.5)) {
      value++;
      if (random.chance(0.9)) logs.set(key, [...log, value]);
      return [write, key, value];
    }
    const seen = random.chance(0.7)
      ? log
      : log.slice(0, random.integer(log.length + 1));
    return ["r", key, write === "append" ? seen : seen.at(-1) ?? null];
  };
}

function randomHistory(random: Random, model: string): History {
  const access = faultyStore(random, model === "list-append" ? "append" : "w");
  const isRegister = model === "register";
  const history: Op[] = [];
  const record = (
    process: number,
    type: Op["type"],
    steps: readonly MicroOperation[],
  ): void => {
    const parts = steps.map((
      [f, key, value],
    ) => [f, key, f === "r" && type === "invoke" ? null : value]);
    const [[f, , value]] = parts;
    const fields = isRegister
      ? { f: f === "r" ? "read" : "write", value }
      : { f: "txn", value: parts };
    const index = history.length;
    history.push({ index, time: index * 1e6, process, type, ...fields });
  };
  const running = new Map<number, MicroOperation[]>();
  while (history.length < EVENTS) {
    const process = random.integer(CLIENTS);
    const pending = running.get(process);
    if (pending !== undefined) {
      running.delete(process);
      record(process, "ok", pending);
      continue;
    }
    const steps = isRegister
      ? [access("x")]
      : Array.from({ length: 1 + random.integer(3) }, () =>
        access(random.pick(["x", "y"])));
    running.set(process, steps);
    record(process, "invoke", steps);
  }
  for (const [process, steps] of running) record(process, "ok", steps);
  return history;
}
