/**
 * Recognizes the control statements and the error codes of SQL databases.
 *
 * @module
 */
// cspell:ignore tran starttran sqlcode pgcode errornumber
import { fold } from "../../formats/field_names.ts";
import { type Assumptions } from "../assumptions.ts";
import { ANY_WORD, type Mapping } from "../mapping.ts";
import { mayHaveLostReply, meaningOfWord } from "../outcome_words.ts";
import { isNothing } from "../values.ts";
import { type Parts, type Signal, signalsOf } from "./parts.ts";
import { type RecordedOperation } from "./recording.ts";

/** The patterns of folded statements. A group captures a savepoint's name. */
const CONTROLS = [
  ["begin", /^(?:begin|start$|starttran)/],
  ["commit", /^(?:commit|end)(?:work|tran|transaction)?$/],
  ["rollback", /^(?:rollback|abort)(?:work|tran|transaction)?$/],
  ["savepoint", /^save(?:point|transaction|tran)(.*)/],
  ["undo", /^rollback(?:work|transaction)?to(?:savepoint)?(.*)/],
  ["undo", /^rollback(?:transaction|tran)(.+)/],
  ["release", /^release(?:savepoint)?(.*)/],
] as const;

const SETTING = /^(set|show|pragma|use)([\s_]|$)/i;
/** Session variables, which a recorder may put in the key of a SET. */
const VARIABLE =
  /^(autocommit|\w*isolation(_level)?|\w*(lock|lock_wait|statement)_timeout)$/i;
const READ = /^(r|read|get|select(for(update|share))?)$/;

/** A row of a statement log. */
export interface Statement extends RecordedOperation {
  readonly position: number;
  readonly kind: typeof CONTROLS[number][0] | "setting" | "read" | "write";
  /** The savepoint's name, if the statement refers to one. */
  readonly savepoint: string;
  readonly outcome: "ok" | "fail" | "info";
}

export function parseStatement(
  row: RecordedOperation,
  position: number,
  mapping: Mapping,
): Statement {
  const f = row.f.trim().replace(/;$/, "");
  const word = fold(f);
  const { key, value, input } = row.request;
  const [control, pattern] = CONTROLS.find(([, form]) => form.test(word)) ?? [];
  const hasKey = !isNothing(key) && !VARIABLE.test(`${key}`) ||
    Array.isArray(value ?? input);
  const isSetting = SETTING.test(f) && !(/^set(_|$)/i.test(f) && hasKey);
  const access = READ.test(word) ? "read" : "write";
  return {
    ...row,
    f,
    position,
    kind: isSetting ? "setting" : control ?? access,
    savepoint: pattern?.exec(word)?.[1] || fold(`${key ?? value ?? ""}`),
    outcome: outcomeOf(row, mapping),
  };
}

export function accessesData({ kind }: Statement): boolean {
  return kind === "read" || kind === "write";
}

function outcomeOf(
  { response }: RecordedOperation,
  mapping: Mapping,
): Statement["outcome"] {
  if (response === undefined || response.type === "info") return "info";
  if (response.type === "fail") return "fail";
  const meanings = signalsOf(response).map(({ field, role, value }) => {
    if (role === "success" || role === "found") return value ? "ok" : "error";
    if (!value) return "ok";
    return mapping.meaningOf(`${value}`, field, role) ?? meaningOfWord(value) ??
      mapping.meaningOf(ANY_WORD, field, role) ??
      (mayHaveLostReply(`${value}`) ? "info" : "error");
  });
  if (meanings.every((meaning) => meaning === "ok")) return "ok";
  const isDefinite = meanings.includes("fail") && !meanings.includes("info");
  return isDefinite ? "fail" : "info";
}

/**
 * Errors in order of precedence, with what they undo if databases agree on it.
 * For example, 1205 is a lock timeout in MySQL but a deadlock in SQL Server.
 */
const ERRORS: readonly [RegExp, "fail" | "info", Parts["undoes"]?][] = [
  [/^(08\w{3}|40003|57P0[12]|2006|2013)\b|result is ambiguous/, "info"],
  [/^ORA-(00060|08177)/, "fail", "statement"],
  [/^(4000[012]|40P01|25P02|1213|3960)\b|^rollback$/i, "fail", "transaction"],
  [
    /deadlock|could not serialize|serialization.?failure|restart transaction|\bRETRY_(WRITE_TOO_OLD|SERIALIZABLE)\b|transaction is aborted/i,
    "fail",
    "transaction",
  ],
  [
    /^(1062|1222|2601|2627)\b|SQLITE_(BUSY|LOCKED|CONSTRAINT)|database is locked|lock wait timeout/i,
    "fail",
    "statement",
  ],
  [/^(23\d{3}|55P03|1205)\b/, "fail"],
];

const CODE_FIELD = /^(sqlstate|sqlcode|pgcode|errno|errornumber)$/;
const FAILURE_REPLY =
  /^(error|fail|abort|rolled.?back|deadlock|serialization|timeout|unknown|40001|40P01)/i;
const SUCCESS = /^(00000|SQLITE_(OK|DONE|ROW))$/;

/** Translates the SQL codes of a completion, unless `--map` contradicts them. */
export function withSqlOutcome(
  parts: Parts,
  line: number,
  mapping: Mapping,
  log: Assumptions,
): Parts {
  if (parts.type === "invoke" || parts.type === "info") return parts;
  const unused = { ...parts.unused };
  const signals = [...signalsOf(parts)];
  for (const [field, value] of Object.entries(unused)) {
    if (!CODE_FIELD.test(fold(field))) continue;
    signals.push({ field, role: "error", value });
    delete unused[field];
  }
  // PostgreSQL answers the COMMIT of an aborted transaction with ROLLBACK.
  if (/^(commit|end)/i.test(`${parts.f}`)) {
    const replies = [parts.output, parts.value, ...Object.values(unused)];
    const value = replies.find((reply) => /^rollback$/i.test(`${reply}`));
    if (value) signals.push({ field: "result", role: "status", value });
  }
  const { f, output, value, input } = parts;
  const isReply = !READ.test(fold(`${f}`)) && typeof output === "string" &&
    output !== (value ?? input);
  if (isReply && FAILURE_REPLY.test(output)) {
    signals.push({ field: "result", role: "error", value: output });
  }
  const mapped = ({ field, role, value }: Signal): string | undefined =>
    mapping.meaningOf(`${value}`, field, role);
  const note = (signal: Signal, meaning: string): void => {
    if (mapped(signal) || meaningOfWord(signal.value)) return;
    const text = `An SQL code in "${signal.field}" is read as ${meaning}.`;
    log.apply("outcomes", text, line);
  };
  for (const [pattern, type, undoes] of ERRORS) {
    const signal = signals.find(({ value }) => pattern.test(`${value}`));
    if (signal === undefined) continue;
    if ((mapped(signal) ?? type) !== type) break;
    if (parts.type === "fail" && type === "info") break;
    note(signal, type);
    return { ...parts, unused, signals, type, undoes, error: signal.value };
  }
  const translated = signals.map((signal): Signal => {
    const isSuccess = SUCCESS.test(`${signal.value}`) ||
      signal.value === 0 && CODE_FIELD.test(fold(signal.field));
    if (!isSuccess || mapped(signal)) return signal;
    note(signal, "ok");
    return { ...signal, role: "error", value: null };
  });
  return { ...parts, unused, signals: translated };
}
