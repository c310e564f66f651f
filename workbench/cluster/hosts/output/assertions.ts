/**
 * Recognizes the failed assertions that nodes report in their logs.
 *
 * @module
 */
import { type SourceLocation } from "@glomers/checkers/findings";
import { RunError, truncate } from "@glomers/common";
import { withoutColors } from "./log_lines.ts";
import { isFrame, locationOfReport } from "./stack_traces.ts";

/**
 * Matches a line that begins with `assertion failed:` or has only those two
 * words. A line such as `assertion failed 0 times` is an ordinary log line.
 */
const ASSERTION = /(?:^|\n)assertion failed(?::|[ \t\r]*(?:\n|$))/i;
/** Matches the report of C's `assert` in glibc. Other libraries use the prefix. */
const GLIBC_ASSERTION =
  /^\S+: (\S+):(\d+): (.{1,500}?): Assertion `(.*)' failed\.$/gm;
/** The number of characters to keep from an assertion's message. */
const MAX_MESSAGE = 1000;
/** The number of stack frames to keep. */
const MAX_FRAMES = 20;

/** Removes colors, and rewrites glibc's reports in the form of WASI's library. */
function normalize(text: string): string {
  const plain = withoutColors(text);
  return plain.includes("' failed.")
    ? plain.replace(GLIBC_ASSERTION, "Assertion failed: $4 ($1: $3: $2)")
    : plain;
}

/** Checks whether any line of a text reports a failed assertion. */
export const reportsAssertion = (text: string): boolean =>
  ASSERTION.test(normalize(text));

/** The error that ends a run in which a node reported a failed assertion. */
export class AssertionFailed extends RunError {
  /** The stack frames that directly follow the report in the node's log. */
  readonly frames: string[] = [];

  /**
   * @param message the text after `assertion failed:`, which may be empty
   * @param at the time of the report, in ms
   * @param lineBefore the line that precedes the report in the node's log
   */
  constructor(
    message: string,
    readonly node: string,
    readonly at: number,
    private readonly lineBefore: string,
  ) {
    super(message);
  }

  /** The position of the assertion in the source code, if the log has it. */
  get location(): SourceLocation | undefined {
    return locationOfReport(this.lineBefore, this.frames);
  }
}

/** Finds the first failed assertion in the logs of a run. */
export class AssertionWatcher {
  /** The text that each node logged last. */
  readonly #lastTexts = new Map<string, string>();
  #first: AssertionFailed | undefined;
  #hasAllFrames = false;

  /** @param fail called once, as soon as an assertion has failed */
  constructor(private readonly fail: (error: AssertionFailed) => void) {}

  get first(): AssertionFailed | undefined {
    return this.#first;
  }

  /** Reads one or more complete lines that a node logged at `at` ms. */
  add(text: string, node: string, at: number): void {
    if (this.#first === undefined && !reportsAssertion(text)) {
      this.#lastTexts.set(node, text);
      return;
    }
    for (const line of normalize(text).split("\n")) {
      this.#addLine(line, node, at);
    }
  }

  #addLine(line: string, node: string, at: number): void {
    if (this.#first?.node === node) {
      const { frames } = this.#first;
      const frame = line.slice(0, MAX_MESSAGE).trimEnd();
      this.#hasAllFrames ||= frames.length === MAX_FRAMES || !isFrame(frame);
      if (!this.#hasAllFrames) frames.push(frame);
    } else if (this.#first === undefined && reportsAssertion(line)) {
      const message = truncate(line.replace(ASSERTION, "").trim(), MAX_MESSAGE);
      const before = this.#lastTexts.get(node)?.slice(0, MAX_MESSAGE) ?? "";
      this.#first = new AssertionFailed(message, node, at, before);
      this.fail(this.#first);
    } else this.#lastTexts.set(node, line);
  }
}
