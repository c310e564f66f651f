/**
 * The `doc` command, which describes workloads in Markdown and updates the
 * generated sections of the project's docs.
 *
 * @module
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  canonical,
  consistencyModelNames,
  friendly,
  ruledOut,
  weakerThan,
} from "../../../checkers/dependencies/consistency_models.ts";
import { anomalyNames } from "../../../checkers/findings/anomaly_names.ts";
import { checkFlags, ownFlags } from "./check/options.ts";
import { judges } from "../../../checkers/models/by_name.ts";
import { models } from "../../../checkers/models/listing.ts";
import { isOwnFile } from "../../cluster/own_file.ts";
import { loadWorkload } from "../../workloads/load.ts";
import { workloadSpecs } from "../../workloads/mod.ts";
import { type Workload } from "../../workloads/workload.ts";
import { Arguments, type Command, listOf } from "../../run/arguments.ts";
import { toggle, UsageError } from "../../../checkers/util/flags.ts";
import { type CommandModule } from "../command_module.ts";
import { simulationFlags } from "./simulate/options.ts";
import { additionalFlags, maelstromFlags } from "./test.ts";
import { workloadFlags } from "../../run/run_flags.ts";

const ROOT = resolve(import.meta.dirname ?? ".", "../../..");

const docFlags = {
  "update": toggle("rewrite the generated sections of this project's docs/"),
};

const syntax: Command = {
  name: "workbench doc",
  synopsis: "[WORKLOAD ...]",
  description: "Describes workloads and their messages, in Markdown.",
  flags: docFlags,
  takesWords: true,
};

export const command: CommandModule = {
  syntax,
  async run(args) {
    const given = new Arguments(args, syntax);
    const { update } = given.values(docFlags);
    console.log(update ? await updatePages(ROOT) : await doc(given.words));
    return 0;
  },
};

/**
 * Describes some workloads, by name or file; without any, Maelstrom's.
 *
 * @throws {UsageError} there is none of that name
 * @throws {RunError} a file has none
 */
export async function doc(names: readonly string[]): Promise<string> {
  const all = names.length > 0 ? names : Object.keys(workloadSpecs);
  const workloads = await Promise.all(all.map((name) => {
    if (isOwnFile(name)) return loadWorkload(resolve(name));
    if (Object.hasOwn(workloadSpecs, name)) return workloadSpecs[name];
    throw new UsageError(
      `there is no workload ${name}: there are ` +
        `${
          Object.keys(workloadSpecs).join(", ")
        }, and files such as mine/workload.ts`,
    );
  }));
  return workloads.map(describe).join("\n\n");
}

function describe({ name, clients, checked, rpcs, flags }: Workload): string {
  const requests = rpcs.map(({ message: { type, request, reply }, about }) =>
    `- \`${type} ${request.expected}\` → \`${reply.expected}\`. ${about}`
  );
  return [
    `### ${name}`,
    `Clients ${clients}. Checked: ${checked}.`,
    requests.join("\n"),
    ...(flags ? ["Flags:", listOf(flags)] : []),
  ].join("\n\n");
}

/** A table in Markdown, as its pages have it: `deno fmt` puts it in columns. */
const table = (...rows: readonly (readonly string[])[]) =>
  [rows[0], rows[0].map(() => "---"), ...rows.slice(1)]
    .map((cells) => `| ${cells.join(" | ")} |`).join("\n");

/** What clients of each workload do, and what is looked for. */
const workloadTable = () =>
  table(
    ["workload", "clients", "checked"],
    ...Object.values(workloadSpecs).map(({ name, clients, checked }) => [
      `\`${name}\``,
      clients,
      checked,
    ]),
  );

/** All requests of Maelstrom's workloads. */
const requestTable = () =>
  table(
    ["workload", "request → reply", "meaning"],
    ...Object.values(workloadSpecs).flatMap(({ name, rpcs }) =>
      rpcs.map(({ message: { type, request, reply }, about }, i) => [
        i === 0 ? `\`${name}\`` : "",
        `\`${type} ${request.expected}\` → \`${reply.expected}\``,
        about,
      ])
    ),
  );

/** The flags that only some workloads have, each with the names of those. */
const flagsByWorkload = () =>
  workloadFlags.toSorted((a, b) => a.name < b.name ? -1 : 1).map((
    { name, flag, workloads },
  ) => `${listOf({ [name]: flag })} (${workloads.join(", ")})`).join("\n");

/** Each model that histories are checked by. */
const modelTable = () =>
  table(
    ["model", "what must hold", "operations"],
    ...models.map(({ name, aliases, about, functions }) => [
      [name, ...aliases].map((it) => `\`${it}\``).join(", "),
      about,
      Object.entries(functions).map(([f, value]) =>
        value === "null" ? `\`${f}\`` : `\`${f} ${value}\``
      ).join(", "),
    ]),
  );

/**
 * All names of consistency models, the weakest first: those that are judged as
 * one in a row, and the strongest of the models that they include.
 */
function consistencyModelTable(): string {
  const models = Map.groupBy(consistencyModelNames, canonical);
  const rows = [...models].map(([model, names]) => {
    const weaker = new Set([...weakerThan([model])].map(canonical));
    weaker.delete(model);
    const next = [...weaker].filter((it) =>
      ![...weaker].some((other) => other !== it && weakerThan([other]).has(it))
    );
    const first = friendly(model);
    return {
      strength: weaker.size,
      cells: [
        [first, ...names.filter((it) => it !== first)],
        next.map(friendly).sort(),
      ].map((some) => some.map((it) => `\`${it}\``).join(", ")),
    };
  });
  return table(
    ["names", "includes"],
    ...rows.sort((a, b) => a.strength - b.strength).map(({ cells }) => cells),
  );
}

/** The flags that only some models have, each with the names of those. */
const flagsByModel = () =>
  Object.entries(ownFlags).map(([name, flag]) => {
    const owners = judges.filter(({ flags = {} }) => name in flags);
    return `${listOf({ [name]: flag })} (${
      owners.map((it) => it.name).join(", ")
    })`;
  }).join("\n");

/** What checkers find, by its name in results. */
const findings = Object.entries(anomalyNames)
  .map(([type, { name, meaning }]) => ({
    cells: [`\`${type}\``, name, meaning],
    models: ruledOut([type]).not,
  }));

const findingTable = () =>
  table(
    ["in results", "in words", "what it means"],
    ...findings.filter(({ models }) => models.length === 0)
      .map(({ cells }) => cells),
  );

/** What consistency models forbid, with the weakest of these. */
const anomalyTable = () =>
  table(
    ["in results", "in words", "what it means", "forbidden by"],
    ...findings.filter(({ models }) => models.length > 0)
      .map(({ cells, models }) => [...cells, models.join(", ")]),
  );

/** What stands in the pages between marks, by the marks' names. */
const parts: Readonly<Record<string, () => string | Promise<string>>> = {
  "workloads": workloadTable,
  "requests": requestTable,
  "workloads' flags": flagsByWorkload,
  "Maelstrom's flags": () => listOf(maelstromFlags),
  "our flags": () => listOf(additionalFlags),
  "flags of simulate": () => listOf(simulationFlags),
  "findings": findingTable,
  "anomalies of transactions": anomalyTable,
  "models": modelTable,
  "flags of models": flagsByModel,
  "consistency models": consistencyModelTable,
  "flags of check": () => listOf(checkFlags),
};

const PART = /^<!-- workbench doc: (.*?) -->$.*?^<!-- until here -->$/gms;

/** A page of the project with all of its parts as they ought to be. */
export interface Page {
  readonly path: string;
  readonly isStale: boolean;
  readonly text: string;
}

/**
 * The pages that have parts which are made by this command.
 *
 * @param root the project's folder
 * @throws {RangeError} a part has an unknown name
 */
export async function pagesWithParts(root: string): Promise<Page[]> {
  const pages: Page[] = [];
  const names = readdirSync(join(root, "docs"), {
    recursive: true,
    encoding: "utf8",
  });
  for (const name of names.sort()) {
    if (!name.endsWith(".md")) continue;
    const path = join(root, "docs", name);
    const before = readFileSync(path, "utf8");
    const filled = new Map<string, string>();
    for (const [whole, name] of before.matchAll(PART)) {
      if (!Object.hasOwn(parts, name)) {
        throw new RangeError(`${path}: there is no part "${name}"`);
      }
      const [first] = whole.split("\n");
      const content = await parts[name]();
      filled.set(whole, `${first}\n\n${content}\n\n<!-- until here -->`);
    }
    if (filled.size === 0) continue;
    const text = await formatted(
      root,
      before.replaceAll(PART, (whole) => filled.get(whole) ?? whole),
    );
    pages.push({ path, isStale: text !== before, text });
  }
  return pages;
}

/** Markdown as `deno fmt` leaves it. */
async function formatted(root: string, text: string): Promise<string> {
  const process = new Deno.Command(Deno.execPath(), {
    args: ["fmt", "--quiet", "--ext", "md", "-"],
    cwd: root,
    stdin: "piped",
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
  const writer = process.stdin.getWriter();
  await writer.write(new TextEncoder().encode(text));
  await writer.close();
  const { success, stdout } = await process.output();
  if (!success) throw new Error("deno fmt failed: see above");
  return new TextDecoder().decode(stdout);
}

/** Brings the pages up to date. @returns what was done, in a sentence */
export async function updatePages(root: string): Promise<string> {
  const stale = (await pagesWithParts(root)).filter(({ isStale }) => isStale);
  for (const { path, text } of stale) writeFileSync(path, text);
  return stale.length === 0
    ? "All pages were up to date."
    : `Written: ${stale.map(({ path }) => path).join(", ")}.`;
}
