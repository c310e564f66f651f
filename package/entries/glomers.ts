import { readFileSync } from "node:fs";
import process from "node:process";
import { downloadDeno, runInDeno } from "../run_in_deno.ts";
import { downloadDenoWith } from "../../workbench/cluster/nodes/deno_on_path.ts";
import { workbenchCommands } from "../../workbench/cli/command_table.ts";
import { closest } from "../../checkers/util/closest.ts";
import { wantsHelp } from "../../workbench/run/arguments.ts";
import { callAs, calledAs } from "../../workbench/run/called_as.ts";
import { guardOutput } from "../../workbench/cli/terminal/standard_streams.ts";

guardOutput();
callAs(process.env.npm_command === "exec" ? "npx glomers" : "glomers");
downloadDenoWith(() => downloadDeno("The node's shebang line names Deno."));

const [first = "--help", second] = process.argv.slice(2);
if (process.argv.length === 2 || first === "help") {
  process.argv.splice(2, 1, "--help");
}
const command = first === "workbench" ? second : first;

if (first === "--version") {
  const file = new URL("../../package.json", import.meta.url);
  const { version }: { readonly version: string } = JSON.parse(
    readFileSync(file, "utf8"),
  );
  console.log(version);
  process.exit(0);
}

const names = workbenchCommands.map(({ name }) => name);
const asksForHelp = wantsHelp(process.argv.slice(2));

// Node.js has no sandbox for untrusted programs, so the `simulate` command must
// run in Deno.
if (
  command === "simulate" && process.versions.deno === undefined && !asksForHelp
) {
  await runInDeno(process.argv[1], process.argv.slice(2));
} else if (first === "workbench" || names.includes(first)) {
  await import("../../glomers.ts");
} else if (
  !asksForHelp && !process.argv.some((word) => /^--bin(=|$)/.test(word))
) {
  const near = closest(first, names);
  console.error(
    `${calledAs("")}: ` +
      (near === undefined
        ? "--bin is missing: use it to specify the node program to test"
        : `unknown command ${first}; did you mean ${near}?`),
  );
  process.exit(2);
} else {
  const { runChallenges } = await import(
    "../../workbench/cli/run_challenges.ts"
  );
  await runChallenges();
}
