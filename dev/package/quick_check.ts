/**
 * Runs an ordinary `check` on import, and does nothing if the command needs the
 * complete program. This module is bundled separately, because the chunks that
 * all commands share contain much code that `check` would compile in vain.
 *
 * @module
 */
import process from "node:process";
import { tryCheck } from "@glomers/cli/bundled-check";

await tryCheck(process.argv.slice(3));
