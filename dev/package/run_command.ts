/**
 * Runs the command that the package's command line specifies, on import.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import process from "node:process";
import { downloadDeno, runInDeno } from "./run_in_deno.ts";
import { downloadDenoWith } from "@glomers/cluster/system";
import { isStageCommand, workbenchCommands } from "@glomers/cli";
import { invocation } from "./invocation.ts";
import { closest } from "@glomers/flags";
import { callAs, calledAs, wantsHelp } from "@glomers/flags/command";
import { guardOutput } from "@glomers/terminal/streams";

guardOutput();
callAs(invocation());
downloadDenoWith(() => downloadDeno("The node's shebang line names Deno."));

const [first = "--help", second] = process.argv.slice(2);
if (process.argv.length === 2 || first === "help") {
  process.argv.splice(2, 1, "--help");
}
const command = first === "workbench" ? second : first;

if (first === "--version") {
  // The URL is relative to the bundle, which is in dist/bin/.
  const file = new URL("../../package.json", import.meta.url);
  const { version }: { readonly version: string } = JSON.parse(
    readFileSync(file, "utf8"),
  );
  console.log(version);
  process.exit(0);
}

const names = workbenchCommands.map(({ name }) => name);
const asksForHelp = wantsHelp(process.argv.slice(2));
const isStage = isStageCommand(
  process.argv.slice(2).filter((word) => word !== "workbench"),
);
const simulates = isStage || command === "simulate" || command === "fuzz" ||
  command === "watch" ||
  (command === "status" && process.argv.includes("--check"));

// Node.js has no sandbox for untrusted programs, so a command that simulates
// must run in Deno.
if (simulates && process.versions.deno === undefined && !asksForHelp) {
  await runInDeno(process.argv[1], process.argv.slice(2));
} else if (isStage || first === "workbench" || names.includes(first)) {
  const { runWorkbench } = await import("@glomers/cli");
  await runWorkbench(() => import("@glomers/lab"));
} else if (
  !asksForHelp && !process.argv.some((word) => /^--bin(=|$)/.test(word))
) {
  const near = closest(first, names);
  console.error(
    `${calledAs("")}: ` +
      (near === undefined
        ? "--bin is missing: use it to specify the node program to test, or " +
          `create an exercise project with ${calledAs("new")} LANGUAGE DIR`
        : `unknown command ${first}; did you mean ${near}?`),
  );
  process.exit(2);
} else {
  const { runChallenges } = await import(
    "@glomers/cli/challenges"
  );
  await runChallenges();
}
