/**
 * Draws runs when all has been said of them: no verdict waits for a page, which
 * takes long after a long run.
 *
 * @module
 */
import { relative } from "node:path";
import { messageOf } from "../../lib/errors.ts";
import { REPORT } from "../store/run_folder.ts";
import { warn } from "../cluster/terminal.ts";
import { endingAtOnce } from "./terminal/interruption.ts";
import { StatusLine } from "./terminal/status_line.ts";

/** A run that is to be drawn. */
interface Wanted {
  readonly folder: string;
  readonly page: string;
  /** How the run is repeated. */
  readonly command?: string;
}

export class Pages {
  #wanted: Wanted[] = [];

  /** @returns the path of the page that will be there, as one types it */
  want(folder: string, command?: string): string {
    const page = relative("", `${folder}/${REPORT}`);
    this.#wanted.push({ folder, page, command });
    return page;
  }

  /**
   * Draws what is wanted so far. A signal ends the process meanwhile: the verdict
   * was told, and `workbench report` makes up for the page.
   */
  async draw(): Promise<void> {
    const status = new StatusLine();
    for (const { folder, page, command } of this.#wanted.splice(0)) {
      status.draw(`drawing ${page}; Ctrl-C leaves it out`);
      try {
        const keep = await endingAtOnce(async () => {
          // Loaded when it is needed: most commands draw nothing.
          const { drawn, keepReport } = await import(
            "../store/write_report.ts"
          );
          const text = await drawn(folder, { command });
          return () => keepReport(folder, text);
        });
        keep(); // whole, once it is begun
        status.erase();
      } catch (error) {
        status.erase();
        warn(`There is no ${page}: ${messageOf(error)}`);
      }
    }
  }
}
