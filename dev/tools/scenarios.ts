/**
 * `deno task scenarios` runs the solutions under many latencies, cluster sizes
 * and faults. It writes docs/data/scenarios.md and its charts.
 *
 * @module
 */
import { number } from "@glomers/flags";
import { Arguments, type Command } from "@glomers/flags/command";
import { onlyFlag, seedPrefixFlag } from "./table_flags.ts";
import { Progress } from "@glomers/terminal/streams";
import { fullGrid, measure, settingsOf } from "./scenarios/grid.ts";
import { type MeasurementOptions, pageOf } from "./scenarios/page.ts";
import { drawFaults, drawLatency, drawSize } from "./scenarios/pictures.ts";
import { solutions } from "./scenarios/solutions.ts";
import { jobsFlags } from "@glomers/search/pool";
import { type Seeds } from "@glomers/search";
import { named, programsOf, type Subject } from "./subjects.ts";
import { runTool } from "./sweep.ts";
import { writePage } from "./write_page.ts";

const commandFlags = {
  "seeds": number("count", {
    value: "N",
    help: "runs per solution and setting",
    default: 6,
  }),
  "seed": seedPrefixFlag("scenarios"),
  "only": onlyFlag,
  ...jobsFlags,
};

/** The command line. */
export const syntax: Command = {
  name: "scenarios",
  synopsis: "[--seeds N] [--seed BASE] [--only NAME]",
  description:
    "Measures the solutions under a range of latencies, cluster sizes and faults.",
  flags: commandFlags,
};

/** Parses the arguments. Throws a `UsageError` if they are invalid. */
export function parseScenariosOptions(args: readonly string[]) {
  return new Arguments(args, syntax).values(commandFlags);
}

/** The generated page and its charts. */
interface Scenarios {
  /** The page, in Markdown. */
  readonly page: string;
  /** The SVG charts, by file name. */
  readonly pictures: Readonly<Record<string, string>>;
}

/**
 * Runs the solutions under every setting of a grid and renders the results.
 *
 * @param ended called after each run
 */
async function scenarios(
  chosen: readonly Subject[],
  about: MeasurementOptions,
  pool: Seeds,
  ended?: (failed: boolean) => void,
): Promise<Scenarios> {
  const { grid } = about;
  const rows = await measure(chosen, about, pool, ended);
  const drawn = [...rows].map(([{ name }, measured]) =>
    [name, measured] as const
  );
  return {
    page: pageOf(rows, about),
    pictures: {
      "latency.svg": drawLatency(drawn, grid),
      "size.svg": drawSize(drawn, grid),
      "faults.svg": drawFaults(drawn, grid),
    },
  };
}

function write({ page, pictures }: Scenarios): void {
  const folder = new URL("../../docs/pictures/scenarios/", import.meta.url);
  Deno.mkdirSync(folder, { recursive: true });
  for (const [name, svg] of Object.entries(pictures)) {
    Deno.writeTextFileSync(new URL(name, folder), svg);
  }
  writePage("scenarios.md", page);
}

if (import.meta.main) {
  await runTool(syntax, () => {
    const { only, seeds, seed: base, jobs } = parseScenariosOptions(Deno.args);
    const chosen = named(only ?? "", solutions);
    return {
      size: jobs,
      programs: programsOf(chosen),
      timeout: 300,
      async run(pool) {
        const about = { grid: fullGrid, seeds, base };
        const runs = chosen.length * settingsOf(fullGrid).length * seeds;
        const progress = new Progress(runs);
        const result = await scenarios(
          chosen,
          about,
          pool,
          (failed) => progress.ended(failed),
        );
        progress.stop();
        if (only !== undefined) console.log(result.page);
        else {
          write(result);
          console.log(
            "written to docs/data/scenarios.md and docs/pictures/scenarios/",
          );
        }
        return 0;
      },
    };
  });
}
