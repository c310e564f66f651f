/**
 * The `version` command.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { INSTALLATION } from "@glomers/bundles/installation";
import { type CommandModule } from "@glomers/flags/command";

export const command: CommandModule = {
  syntax: {
    name: "version",
    synopsis: "",
    description: "Prints the version of glomers.",
    flags: {},
  },
  run() {
    const manifest = readFileSync(`${INSTALLATION}package.json`, "utf8");
    console.log(JSON.parse(manifest).version);
    return 0;
  },
};
