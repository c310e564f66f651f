/**
 * Writes operations as records, in the styles of different recorders. Every
 * style states the truth about an operation, so no style may change a verdict.
 *
 * @module
 */
import { type Operation, WORKLOADS } from "./generate.ts";

/** The choices for one operation. The first of each list is the clean form. */
export const RECORD_CHOICES = {
  layout: ["events", "flat", "input-output", "nested"],
  names: ["standard", "client", "thread", "worker"],
  letterCase: ["snake", "camel", "pascal", "upper"],
  functions: ["standard", "aliases", "upper"],
  keys: ["value", "field"],
  outcomes: [
    "standard",
    "synonyms",
    "status",
    "flag",
    "bare-flag",
    "error",
    "http",
  ],
  updates: ["echo", "omitted", "word", "boolean", "count", "record"],
  reads: ["plain", "row", "record"],
  absence: ["null", "status", "flag"],
  extras: ["none", "unused"],
} as const;

/** The choices for a whole file. The first of each list is the clean form. */
export const FILE_CHOICES = {
  times: ["ns", "ms", "epoch-us", "seconds", "dates"],
  order: ["time", "client"],
} as const;

export type Chosen<Choices extends Record<string, readonly string[]>> = {
  readonly [Name in keyof Choices]: Choices[Name][number];
};

export type RecordStyle = Chosen<typeof RECORD_CHOICES>;
export type FileStyle = Chosen<typeof FILE_CHOICES>;
export type Fields = Record<string, unknown>;

/** A record, with the tick and the process that determine its position. */
interface Line {
  readonly tick: number;
  readonly process: number;
  readonly fields: Fields;
}

/** The names of fields in each style, if they are not the standard ones. */
const NAMES: Record<RecordStyle["names"], Record<string, string>> = {
  standard: {},
  client: {
    process: "client_id",
    f: "op",
    value: "val",
    time: "timestamp",
    start: "call",
    end: "return",
  },
  thread: {
    type: "event",
    process: "thread",
    f: "kind",
    input: "args",
    output: "result",
    status: "outcome",
    time: "ts",
    start: "start_time",
    end: "end_time",
  },
  worker: {
    type: "phase",
    process: "worker",
    f: "method",
    key: "k",
    value: "v",
    input: "argument",
    output: "response",
    error: "err",
    start: "invoked_at",
    end: "completed_at",
  },
};

type Report = Operation["outcome"] | "absent";

const FLAGS: Record<Report, Fields> = {
  ok: { success: true },
  fail: { success: false, error: "aborted" },
  refused: { success: false, error: "conflict" },
  info: { success: false, error: "timed out" },
  absent: { success: false, error: "key not found" },
};

/** The fields that report an outcome, in each style. */
const OUTCOMES: Record<RecordStyle["outcomes"], Record<Report, Fields>> = {
  standard: inField("type", ["ok", "fail", "fail", "info", "not_found"]),
  synonyms: inField("type", [
    "success",
    "failed",
    "rejected",
    "timeout",
    "missing",
  ]),
  status: inField("status", [
    "OK",
    "ABORTED",
    "CONFLICT",
    "UNKNOWN",
    "NOT_FOUND",
  ]),
  http: inField("status", [200, 409, 412, 504, 404]),
  error: inField("error", [null, "aborted", "conflict", "timeout", "ErrNoKey"]),
  flag: FLAGS,
  "bare-flag": { ...FLAGS, refused: { success: false } },
};

function inField(
  name: string,
  [ok, fail, refused, info, absent]: readonly unknown[],
): Record<Report, Fields> {
  return {
    ok: { [name]: ok },
    fail: { [name]: fail },
    refused: { [name]: refused },
    info: { [name]: info },
    absent: { [name]: absent },
  };
}

const EPOCH_MS = Date.UTC(2024, 0, 1);
const TICK_MS = 25;

const CLOCKS: Record<FileStyle["times"], (ms: number) => unknown> = {
  "ns": (ms) => ms * 1e6,
  "ms": (ms) => ms,
  "epoch-us": (ms) => (EPOCH_MS + ms) * 1e3,
  "seconds": (ms) => (EPOCH_MS + ms) / 1e3,
  "dates": (ms) => new Date(EPOCH_MS + ms).toISOString(),
};

/**
 * Writes each operation in the style that `styleOf` gives for its position.
 *
 * @param extrasOf returns further fields for all records of an operation
 */
export function recordsOf(
  model: string,
  operations: readonly Operation[],
  file: FileStyle,
  styleOf: (position: number) => RecordStyle,
  extrasOf: (operation: Operation) => Fields = () => ({}),
): Fields[] {
  const lines = operations.flatMap((operation, position) => {
    const extras = extrasOf(operation);
    return linesOf(model, operation, file, styleOf(position))
      .map((line) => ({ ...line, fields: { ...line.fields, ...extras } }));
  });
  lines.sort((a, b) => a.tick - b.tick);
  if (file.order === "client") lines.sort((a, b) => a.process - b.process);
  return lines.map(({ fields }) => fields);
}

function linesOf(
  model: string,
  operation: Operation,
  file: FileStyle,
  style: RecordStyle,
): Line[] {
  const { process, key, argument } = operation;
  const f = functionName(model, operation.f, style);
  const { report, result, found } = replyOf(operation, style);
  const outcome = { ...OUTCOMES[style.outcomes][report], found };
  const start = CLOCKS[file.times](operation.start * TICK_MS);
  const end = CLOCKS[file.times](operation.end * TICK_MS);
  const keyField = style.keys === "field" ? key : undefined;
  const withKey = (value: unknown) =>
    key === undefined || style.keys === "field" ? value : [key, value ?? null];
  const annotations = (tick: number): Fields => ({
    final: operation.isFinal,
    ...style.extras === "unused" &&
      { host: `db${process}`, attempt: 1, trace: `t-${tick}` },
  });
  const line = (tick: number, fields: Fields): Line => ({
    tick,
    process,
    fields: renamed(
      { ...fields, ...annotations(tick) },
      file,
      style,
    ),
  });

  if (style.layout === "events") {
    const common = { process, f, key: keyField };
    return [
      line(operation.start, {
        type: "invoke",
        ...common,
        value: withKey(argument ?? null),
        time: start,
      }),
      line(operation.end, {
        type: "return",
        ...common,
        value: result === undefined ? undefined : withKey(result),
        ...outcome,
        time: end,
      }),
    ];
  }
  const { type, ...others } = outcome as Fields;
  const status = { status: type, ...others };
  if (style.layout === "nested") {
    const input = { f, key: keyField, value: withKey(argument) };
    const output = { value: result, ...status };
    return [line(operation.end, {
      process,
      input: renamed(input, file, style),
      start,
      output: renamed(output, file, style),
      end,
    })];
  }
  let values: Fields = { input: withKey(argument), output: result };
  if (style.layout === "flat") {
    const hasOwnResult = operation.outcome === "ok" &&
      operation.result !== undefined;
    const isEcho = result === (argument ?? null);
    values = hasOwnResult
      ? { value: withKey(result) }
      : { value: withKey(argument), output: isEcho ? undefined : result };
  }
  const fields = { process, f, key: keyField, ...values, ...status };
  return [line(operation.end, { ...fields, start, end })];
}

function functionName(model: string, f: string, style: RecordStyle): string {
  if (style.functions === "upper") return f.toUpperCase();
  if (style.functions === "standard") return f;
  return WORKLOADS[model].aliases?.[f] ?? f;
}

/** The parts of a completion. */
interface Reply {
  readonly report: Report;
  readonly result?: unknown;
  readonly found?: boolean;
}

function replyOf(operation: Operation, style: RecordStyle): Reply {
  const { kind, outcome, argument, result } = operation;
  if (outcome === "refused" && style.updates === "boolean") {
    return { report: "ok", result: false };
  }
  if (outcome === "refused" && style.updates === "count") {
    return { report: "ok", result: 0 };
  }
  const echo = argument ?? null;
  if (outcome !== "ok") {
    const isEcho = style.updates === "echo";
    return { report: outcome, result: isEcho ? echo : undefined };
  }
  if (kind === "query") return queryReply(result, style);
  if (kind === "list" && style.reads === "row") {
    return { report: "ok", result: (result as unknown[]).map((row) => [row]) };
  }
  if (kind === "list" && style.reads === "record") {
    return { report: "ok", result: { values: result } };
  }
  if (result !== undefined) return { report: "ok", result };
  const acknowledgements = {
    echo,
    omitted: undefined,
    word: "OK",
    boolean: true,
    // A count of 1 would claim that a deleted key existed.
    count: operation.f === "delete" ? undefined : 1,
    record: { acknowledged: true },
  };
  return { report: "ok", result: acknowledgements[style.updates] };
}

function queryReply(value: unknown, style: RecordStyle): Reply {
  const isAbsent = value === null || value === "";
  if (isAbsent && style.absence === "status") return { report: "absent" };
  if (isAbsent && style.absence === "flag") {
    return { report: "ok", found: false };
  }
  const results = {
    plain: value,
    row: value === null ? [] : [value],
    record: { value },
  };
  return {
    report: "ok",
    result: results[style.reads],
    found: style.absence === "flag" ? true : undefined,
  };
}

/** Applies a style's names to the fields, and drops undefined ones. */
function renamed(fields: Fields, file: FileStyle, style: RecordStyle): Fields {
  const entries = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([role, value]) => {
      const hasUnit = file.times === "ms" &&
        ["time", "start", "end"].includes(role);
      const name = (NAMES[style.names][role] ?? role) + (hasUnit ? "_ms" : "");
      return [inCase(name, style.letterCase), value];
    });
  return Object.fromEntries(entries);
}

function inCase(name: string, letterCase: RecordStyle["letterCase"]): string {
  if (letterCase === "snake") return name;
  if (letterCase === "upper") return name.toUpperCase();
  const initials = letterCase === "camel" ? /_(.)/g : /(?:^|_)(.)/g;
  return name.replaceAll(initials, (_, letter) => letter.toUpperCase());
}
