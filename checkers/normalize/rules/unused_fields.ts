/**
 * The rule for record fields that were not assigned a role, such as key, value,
 * time, process, outcome or condition. Such a field causes an error if it
 * appears to have one of these roles and ignoring it could change the verdict.
 * All other unused fields are listed in one note.
 *
 * @module
 */
import {
  isDuration,
  isTimeLike,
  nameInPath,
  wordsOf,
} from "../../formats/field_names.ts";
import { show } from "../../formats/format.ts";
import { sameJson } from "@glomers/common";
import { asFlags, MappingError } from "../mapping.ts";
import {
  type Context,
  lineOf,
  type Operation,
  type Rule,
} from "../operation.ts";
import {
  isFailure,
  meaningOfWord,
  observationIn,
  topicOf,
} from "../outcome_words.ts";
import { isNothing, isScalar, isZeroValue } from "../values.ts";

type Resemblance =
  | "error"
  | "status"
  | "key"
  | "output"
  | "time"
  | "process"
  | "count"
  | "condition";

/** The words in a field's name that suggest a role, in order of precedence. */
const TELLTALE_WORDS: Readonly<Record<Resemblance, RegExp>> = {
  error: /^(err|error|errors|errno|sqlstate|exception|failure)$/,
  status:
    /^(status|outcome|state|code|verdict|rc|success|ok|failed|ack|acked|acknowledged)$/,
  key:
    /^(key|k|register|reg|object|obj|lock|queue|resource|path|url|uri|pk|topic|name|var|variable)$/,
  output: /^(value|val|result|output|got|seen|read|observed|returned)$/,
  time: /^(time|timestamp|ts|at|date|clock|start|end|ms|us|ns)$/,
  process: /^(client|process|thread|worker|session|user|conn|connection)$/,
  count: /^(affected|rowcount|rows|matched|modified|updated|changed)$/,
  condition:
    /^(if|expect|expected|condition|nx|xx|version|revision|rev|etag|ttl|expiry)$/,
};

/** The maximum number of unused fields to list in the note. */
const MAX_LISTED = 20;

/**
 * The rule that rejects a history if an unused field contains a word, such as
 * `timeout`, that contradicts or refines the assumed outcome. It runs early,
 * because later rules expect every successful operation to have a result.
 */
export const unusedOutcomes: Rule = {
  name: "unused-fields",
  apply({ operations }) {
    for (const operation of operations) {
      for (const name in operation.unused) {
        const value = operation.unused[name];
        const role = outcomeRole(value, operation);
        if (role === undefined) continue;
        throw refuse(name, value, role, operation);
      }
    }
  },
};

function outcomeRole(
  value: unknown,
  operation: Operation,
): "status" | "error" | undefined {
  const { outcome, recorded, signals } = operation;
  if (typeof value !== "string") return undefined;
  const meaning = meaningOfWord(value);
  if (outcome === "ok") {
    const isContrary = meaning !== undefined && isFailure(meaning);
    return isContrary && !isStated(operation) ? "status" : undefined;
  }
  const isStandard = recorded.response === undefined ||
    recorded.response.type === outcome ||
    signals.some((signal) => signal.value === outcome);
  if (isStandard) return undefined;
  if (outcome === "fail" && topicOf(value) === "timeout") return "error";
  // The field may give the reason that a status such as `error` leaves open.
  const hasReason = signals.some((signal) =>
    signal.role === "error" && !isZeroValue(signal.value) ||
    meaningOfWord(signal.value) === "info" ||
    observationIn(signal.value) !== undefined
  );
  const saysMore = observationIn(value) !== undefined ||
    outcome === "info" && meaning === "fail";
  return saysMore && !hasReason ? "error" : undefined;
}

export const unusedFields: Rule = {
  name: "unused-fields",
  apply(context) {
    const fields = new Map<string, Field>();
    for (const operation of context.operations) {
      for (const name in operation.unused) {
        const value = operation.unused[name];
        const field = fields.getOrInsertComputed(name, () => ({
          name,
          resembles: resemblanceOf(name),
          first: value,
        }));
        const role = isNothing(value) || value === ""
          ? undefined
          : neededRole(field, value, operation, context);
        if (role !== undefined) throw refuse(name, value, role, operation);
      }
    }
    refuseHiddenResults(context.operations);
    const names = [...fields.keys()];
    if (names.length > 0) context.log.observe(describeUnused(names));
  },
};

/**
 * Rejects the history if a field, whatever its name, looks like the result of a
 * function whose result matters but was not found. Every successful operation
 * of that function has a flag or a count of 0 or 1 in such a field, and no
 * other function sets it.
 */
function refuseHiddenResults(operations: readonly Operation[]): void {
  const silent = Map.groupBy(
    operations.filter(lacksResult),
    ({ recorded }) => recorded.f,
  );
  for (const [f, group] of silent) {
    for (const name in group[0].unused) {
      const valueOf = ({ unused }: Operation): unknown => unused?.[name];
      const isReport = (operation: Operation): boolean =>
        REPORTS.includes(valueOf(operation));
      const isSetElsewhere = (operation: Operation): boolean =>
        operation.recorded.f !== f && !isZeroValue(valueOf(operation));
      if (!group.every(isReport) || !group.some(valueOf)) continue;
      if (operations.some(isSetElsewhere)) continue;
      // A decision that is always positive agrees with the assumed success.
      const telling = group.find((operation) =>
        operation.deletes || !valueOf(operation)
      );
      if (telling === undefined) continue;
      throw refuse(name, valueOf(telling), "output", { ...telling, f });
    }
  }
}

/** The values with which a result can say yes or no. */
const REPORTS: readonly unknown[] = [true, false, 0, 1];

/**
 * Checks for a deletion or a decision that is merely assumed to have succeeded.
 */
function lacksResult(operation: Operation): boolean {
  const { schema, outcome, result, resultFrom, signals } = operation;
  if (outcome !== "ok") return false;
  if (schema.kind === "deletion") return result === undefined;
  return schema.kind === "update" && schema.result === "decision" &&
    (resultFrom === "value" || isNothing(result)) &&
    !signals.some(({ role }) => role === "success");
}

/** Returns the note that lists the unused fields. */
export function describeUnused(names: readonly string[]): string {
  const listed = names.slice(0, MAX_LISTED).map((name) => `"${name}"`);
  if (names.length > MAX_LISTED) listed.push("...");
  return `These fields were not used: ${listed.join(", ")}. If one of them ` +
    "holds a key, an argument, a result or an error, the verdict may be wrong " +
    "until you give it that role with --map or --convert.";
}

interface Field {
  readonly name: string;
  readonly resembles: Resemblance | undefined;
  /** The first value of the field. */
  readonly first: unknown;
}

function isStated({ recorded, signals }: Operation): boolean {
  return recorded.response?.type === "ok" || signals.length > 0;
}

/** Checks for a name such as `if_match` or `expected`. */
function isExpectation(name: string): boolean {
  return wordsOf(name).some((word) => /^(if|expect|expected)$/.test(word));
}

/** Returns the role that the words in a field's name suggest, if any. */
export function resemblanceOf(path: string): Resemblance | undefined {
  const words = wordsOf(nameInPath(path));
  // Ignore a trailing "name", so that a field such as `client_name` is not
  // mistaken for a key.
  if (words.length > 1 && words.at(-1) === "name") words.pop();
  const roles = Object.keys(TELLTALE_WORDS) as Resemblance[];
  return roles.find((role) =>
    words.some((word) => TELLTALE_WORDS[role].test(word))
  );
}

/** Returns the role that a field may have, if ignoring it would be unsafe. */
function neededRole(
  { name, resembles, first }: Field,
  value: unknown,
  operation: Operation,
  context: Context,
): string | undefined {
  const { outcome, schema, result, recorded } = operation;
  switch (resembles) {
    case "error":
      return outcome === "ok" && !isZeroValue(value) &&
          meaningOfWord(value) !== "ok"
        ? "error"
        : undefined;
    case "status": {
      const isSuccess = value === true || meaningOfWord(value) === "ok";
      const isSuspect = value === false || !isStated(operation) ||
        meaningOfWord(value) !== undefined;
      if (outcome !== "ok" || isSuccess || !isSuspect) return undefined;
      return typeof value === "boolean" ? "success" : "status";
    }
    case "key": {
      const usesKeys = context.isKeyed || context.schema.keys === "inside";
      const varies = isScalar(value) && !sameJson(value, first);
      const couldBeKey = context.schema.keys !== "none" ||
        recorded.request.names?.key === name;
      return varies && couldBeKey && !usesKeys ? "key" : undefined;
    }
    case "output":
      return outcome === "ok" && schema.kind === "query" && isNothing(result) &&
          !isZeroValue(value)
        ? "output"
        : undefined;
    case "time": {
      const hasTime = context.style !== "events" ||
        [recorded.request.time, recorded.request.start].some((time) =>
          !isNothing(time)
        );
      return !hasTime && isTimeLike(value) && !isDuration(name)
        ? "time"
        : undefined;
    }
    case "process":
      return isNothing(recorded.request.process) && isScalar(value)
        ? "process"
        : undefined;
    case "count": {
      const isInformative = schema.kind === "update" && !value ||
        schema.kind === "deletion";
      const lacksOutput = outcome === "ok" && operation.resultFrom === "value";
      return isInformative && lacksOutput ? "output" : undefined;
    }
    case "condition": {
      // Outside a request, a field that looks like a version or a time to live
      // may be part of the result rather than an argument.
      const isArgument = (name.includes(".") || isExpectation(name)) &&
        recorded.request.unused?.[name] !== undefined;
      return isArgument && schema.kind === "update" && !isZeroValue(value)
        ? "condition"
        : undefined;
    }
    default:
      return undefined;
  }
}

function refuse(
  name: string,
  value: unknown,
  role: string,
  operation: Operation,
): MappingError {
  const ignore = `ignore=${name}`;
  const problem = `the field "${name}" (value: ${show(value)}) looks like ` +
    `the ${role === "success" ? "outcome" : role} of the ${operation.f}`;
  const { request } = operation.recorded;
  // The field is already the key, but the model has only one object.
  if (role === "key" && request.names?.key === name) {
    return new MappingError(
      `${problem}, but the model has no keys`,
      lineOf(operation),
      [ignore],
      "If all operations concern one object",
    );
  }
  if (role === "condition") {
    return new MappingError(
      `${problem}, but the model's ${operation.f} is unconditional`,
      lineOf(operation),
      [ignore],
      "To check the history without it",
      isExpectation(name)
        ? `(if it is the expected value of a compare-and-set, ${
          asFlags(`from=${name}`)
        } with --model cas-register)`
        : "(to check the condition as well, write your own model)",
    );
  }
  return new MappingError(
    problem,
    lineOf(operation),
    [`${role}=${name}`],
    "If it is",
    `(if not, ${asFlags(ignore)})`,
  );
}
