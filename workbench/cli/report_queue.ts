/**
 * Defers writing HTML reports until the verdicts have been printed, because
 * rendering the report of a long run is slow.
 *
 * @module
 */
import { relative } from "node:path";
import { calledAs } from "@glomers/flags/command";
import { pathArgument, quoted } from "@glomers/flags";
import { messageOf } from "@glomers/maelstrom/basics";
import {
  isLongAndValid,
  REPORT,
  ReportSpace,
  type RunExtent,
} from "@glomers/store";
import { warn } from "@glomers/terminal";
import { withoutSignalHandlers } from "./terminal/interruption.ts";
import { StatusLine } from "@glomers/terminal/streams";

/** A report that has yet to be written. */
interface PendingReport {
  readonly folder: string;
  readonly page: string;
  /** The command that repeats the run. */
  readonly command?: string;
}

/**
 * The number of operations above which even a failed run's report is written
 * only on request, because rendering it needs several gigabytes of memory.
 */
const MAX_REPORTED_OPERATIONS = 500_000;

/** The way to a run's report. At most one of the fields is set. */
export interface ReportOffer {
  /** The path to which the report will be written. */
  readonly report?: string;
  /** The command that writes the report. */
  readonly reportCommand?: string;
}

/** Formats an offer for the row `report` of a summary. */
export const formatOffer = (
  { report, reportCommand }: ReportOffer,
): string | undefined =>
  report ?? (reportCommand && `to write it, run: ${reportCommand}`);

/** A queue of reports to write. */
export class ReportQueue {
  #pending: PendingReport[] = [];
  readonly #space = new ReportSpace();

  /**
   * Queues the report of a run. Returns the path to which the report will be
   * written, relative to the working directory. If the disk has no room for the
   * report, prints a warning and returns undefined.
   */
  enqueue(folder: string, command?: string): string | undefined {
    const page = relative(Deno.cwd(), `${folder}/${REPORT}`);
    try {
      this.#space.reserve(folder);
    } catch (error) {
      if (this.#pending.length === 0) this.#space.release();
      warn(`Cannot write ${page}: ${messageOf(error)}`);
      return undefined;
    }
    this.#pending.push({ folder, page, command });
    return page;
  }

  /**
   * Queues a run's report, unless the run is so long that its report should be
   * written only on request.
   */
  offer(folder: string, run: RunExtent, command?: string): ReportOffer {
    if (!isLongAndValid(run) && run.operations <= MAX_REPORTED_OPERATIONS) {
      return { report: this.enqueue(folder, command) };
    }
    const argument = quoted([pathArgument(relative(Deno.cwd(), folder))]);
    return { reportCommand: `${calledAs("report")} ${argument}` };
  }

  /**
   * Writes the queued reports. A signal during rendering ends the process
   * immediately. This is safe because the verdict has already been printed and
   * `report` can write the report later.
   */
  async writeAll(): Promise<void> {
    this.#space.release();
    const status = new StatusLine();
    for (const { folder, page, command } of this.#pending.splice(0)) {
      status.draw(`writing ${page}; press Ctrl-C to skip it`);
      try {
        const save = await withoutSignalHandlers(async () => {
          // Imported on demand, because most commands write no report.
          const { renderFolder, saveReport } = await import(
            "@glomers/viewer/html"
          );
          const text = await renderFolder(folder, { command });
          return () => saveReport(folder, text);
        });
        // The signal handlers are installed again at this point, so a signal
        // cannot interrupt the write.
        save();
        status.erase();
      } catch (error) {
        status.erase();
        warn(`Cannot write ${page}: ${messageOf(error)}`);
      }
    }
  }
}
