/**
 * A process that runs one command after another, so that their code is loaded
 * once. The test's own process cannot, because its threads share one working
 * directory. The argument is the folder of the installation.
 *
 * @module
 */
import process from "node:process";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

/** A line of stdin. */
export interface Request {
  readonly words: readonly string[];
  readonly cwd: string;
}

/** A line of stdout. */
export interface Output {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const load = <Module>(name: string, entry = "mod"): Promise<Module> =>
  import(
    pathToFileURL(`${Deno.args[0]}/workbench/${name}/api/${entry}.ts`).href
  );

const cli = await load<typeof import("../../api/mod.ts")>("cli");
const terminal = await load<typeof import("@glomers/terminal")>("terminal");
const flags = await load<typeof import("@glomers/flags/command")>(
  "flags",
  "command",
);
flags.callAs(() => "glomers");
const respond = console.log;

async function run({ words, cwd }: Request): Promise<Output> {
  const output = { stdout: "", stderr: "" };
  console.log = (text) => output.stdout += `${text}\n`;
  console.error = (text) => output.stderr += `${text}\n`;
  terminal.divert("stdout");
  Deno.chdir(cwd);
  const named = cli.userCommands.find(({ name }) => name === words[0]);
  const { command } = await (named ?? cli.stageCommand).load();
  const args = named ? words.slice(1) : words;
  try {
    const code = await command.run(args, new AbortController().signal);
    return { ...output, code };
  } catch (error) {
    // The real entry point also exits with 2 after any error.
    return { ...output, code: 2, stderr: `${output.stderr}${error}` };
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  respond(JSON.stringify(await run(JSON.parse(line))));
}
Deno.exit();
