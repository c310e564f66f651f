/**
 * A corpus case that checks a history file, as the command `check` does.
 *
 * @module
 */
import { CompactHistory } from "@glomers/checkers/encoding";
import { type CheckResult, type History } from "@glomers/checkers";
import {
  checkFiles as check,
  parseCheckOptions,
  summaryOf,
} from "@glomers/cli/commands";
import { splitArguments } from "@glomers/test-support/system";

export interface HistoryCase {
  readonly kind: "history";
  readonly name: string;
  readonly model: string;
  /** Returns the content of the file. */
  content(): string | Uint8Array;
  run(): Promise<CheckedHistory>;
}

export interface CheckedHistory {
  /** The normalized history, whose indices the result refers to. */
  readonly history: History;
  /** Whether the history was checked in columns. */
  readonly isColumnar: boolean;
  readonly result: CheckResult;
  /** The model's options that were in effect. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The object that `--json` prints. */
  readonly json: Readonly<Record<string, unknown>>;
}

/**
 * Defines a case.
 *
 * @param modelAndFlags the name of a model, followed by any flags of `check`
 * @param content returns the file's content
 */
export function historyCase(
  name: string,
  modelAndFlags: string,
  content: () => string | Uint8Array,
): HistoryCase {
  const [model, ...flags] = splitArguments(modelAndFlags);
  return {
    kind: "history",
    name,
    model,
    content,
    run: () => checkContent(content(), ["--model", model, ...flags]),
  };
}

async function checkContent(
  content: string | Uint8Array,
  flags: readonly string[],
): Promise<CheckedHistory> {
  const path = Deno.makeTempFileSync();
  try {
    if (typeof content === "string") Deno.writeTextFileSync(path, content);
    else Deno.writeFileSync(path, content);
    const checked = await check(
      [path],
      await parseCheckOptions([path, ...flags]),
    );
    // The temporary path differs each time.
    const source = { ...checked.source, name: "history" };
    const stored = { folder: "store", report: "report.html" };
    return {
      history: checked.history instanceof CompactHistory
        ? checked.history.events()
        : checked.history,
      isColumnar: checked.history instanceof CompactHistory,
      result: checked.verdict.checked,
      options: checked.own,
      json: summaryOf({ ...checked, source }, stored),
    };
  } finally {
    Deno.removeSync(path);
  }
}
