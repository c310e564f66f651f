/**
 * Writes the files that scripts for Maelstrom expect after a test:
 * `history.edn`, `history.txt` and `jepsen.log`.
 *
 * @module
 */
import { type History, type Op } from "@glomers/checkers/history";
import { type TestResult } from "@glomers/cluster";
import { ErrorCode } from "@glomers/maelstrom";
import { keywordToEdn, toEdnLine } from "./edn.ts";
import { formatMaelstromEnding } from "./results_edn.ts";
import { type Store, type StoredFile } from "./store.ts";

/** The interval at which new events are written, in ms. */
const WRITE_INTERVAL = 50;

/** The functions whose value is a list of steps, such as `[:append 9 1]`. */
const TRANSACTIONS: ReadonlySet<string> = new Set(["txn", "send", "poll"]);

/** The writer of Maelstrom's files for one run. */
export class MaelstromFiles {
  readonly #edn: StoredFile;
  readonly #text: StoredFile;
  #writtenEvents = 0;
  #timer: ReturnType<typeof setInterval> | undefined;

  constructor(private readonly store: Store) {
    // The journal distinguishes an unfinished run from one of Maelstrom's, so
    // it must exist before the other files.
    store.file("journal.jsonl").close();
    this.#edn = store.file("history.edn");
    this.#text = store.file("history.txt");
  }

  /** Writes a history while it grows, so that the verdict is not delayed. */
  follow(history: History): void {
    this.#timer = setInterval(() => this.#append(history), WRITE_INTERVAL);
  }

  /** Stops following the history. */
  stop(): void {
    clearInterval(this.#timer);
  }

  /** Writes the rest of the history, and the log. */
  finish(result: TestResult, history: History): void {
    this.#append(history);
    this.#edn.close();
    this.#text.close();
    const log = this.store.file("jepsen.log");
    log.write(`${formatMaelstromEnding(result.valid, result)}\n`);
    log.close();
  }

  #append(history: History): void {
    for (const event of history.slice(this.#writtenEvents)) this.#write(event);
    this.#writtenEvents = history.length;
  }

  #write(event: Op): void {
    const { index, time, type } = event;
    const process = keywordToEdn(event.process);
    const f = keywordToEdn(event.f);
    const value = formatValue(event);
    let fields = `:index ${index}, :time ${time}, :type :${type}, ` +
      `:process ${process}, :f ${f}, :value ${value}`;
    let columns = `${process}\t:${type}\t${f}\t${value}`;
    if (event.error !== undefined) {
      const error = formatError(event.error);
      fields += `, :error ${error}`;
      columns += `\t${error}`;
    }
    if (event.final) fields += ", :final? true";
    this.#edn.write(`{${fields}}\n`);
    this.#text.write(`${columns}\n`);
  }
}

function formatValue({ f, value }: Op): string {
  return TRANSACTIONS.has(f) && Array.isArray(value)
    ? `[${value.map(formatStep).join(" ")}]`
    : toEdnLine(value);
}

function formatStep(step: unknown): string {
  if (!Array.isArray(step)) return toEdnLine(step);
  const parts = step.map((part, i) =>
    i === 0 ? keywordToEdn(part) : toEdnLine(part)
  );
  return `[${parts.join(" ")}]`;
}

function formatError(error: unknown): string {
  const isTimeout = Array.isArray(error) && error[0] === ErrorCode.timeout;
  return isTimeout ? ":net-timeout" : keywordToEdn(error);
}
