/**
 * The `report` command, which writes the HTML reports of stored runs.
 *
 * @module
 */
import { relative } from "node:path";
import { latestRun } from "@glomers/store";
import { inform } from "@glomers/terminal";
import {
  Arguments,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";

const syntax: Command = {
  name: "report",
  synopsis: "[RUN FOLDER ...]",
  examples: ["", "store/latest"],
  description:
    "Writes `report.html` into each given run folder (by default, `store/latest`).",
  flags: {},
  takesPositionals: true,
};

export const command: CommandModule = {
  syntax,
  async run(args) {
    const { words: folders } = new Arguments(args, syntax);
    // Import the renderer lazily, so that printing help or a usage error does
    // not load the renderer's dependencies.
    const { writeReport } = await import("@glomers/viewer/html");
    const runs = folders.length > 0 ? folders : [latestRun() ?? "store/latest"];
    for (const folder of runs) {
      inform(relative("", await writeReport(folder)));
    }
    return 0;
  },
};
