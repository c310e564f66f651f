/**
 * Runs an ordinary `check` on import, and does nothing if the command needs the
 * complete program. This module is bundled separately, because the chunks that
 * all commands share contain much code that `check` would compile in vain.
 *
 * @module
 */
import process from "node:process";
import { tryCheck } from "../../workbench/cli/quick_start/entry.ts";
import { callAs } from "../../workbench/flags/called_as.ts";
import { invocation } from "./invocation.ts";

callAs(invocation());
await tryCheck(process.argv.slice(process.argv.indexOf("check", 2) + 1));
