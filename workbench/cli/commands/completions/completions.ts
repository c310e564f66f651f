/**
 * The `completions` command. Its scripts never start the program, because a
 * `run.sh` may belong to another project.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import {
  Arguments,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";
import { type CommandTable } from "../../dispatch/command_entry.ts";
import { bashScript } from "./bash.ts";
import { loadCandidates } from "./candidates.ts";
import { fishScript } from "./fish.ts";
import { zshScript } from "./zsh.ts";

const scripts = new Map([
  ["bash", bashScript],
  ["zsh", zshScript],
  ["fish", fishScript],
]);

const syntax: Command = {
  name: "completions",
  synopsis: "bash|zsh|fish",
  description:
    "Prints a script that completes the commands, flags and values " +
    "of `glomers` and `run.sh`. Save it, and load it with `source` in " +
    "`~/.bashrc`, or in `~/.zshrc` after `compinit`. fish loads the files in " +
    "its `conf.d` folder automatically.",
  examples: [
    "bash > ~/.glomers.bash",
    "fish > ~/.config/fish/conf.d/glomers.fish",
  ],
  flags: {},
  takesPositionals: true,
  positionalNames: [...scripts.keys()],
};

export const commandFor = (table: CommandTable): CommandModule => ({
  syntax,
  async run(args) {
    const shell = new Arguments(args, syntax).words.join(" ");
    const script = scripts.get(shell);
    if (script === undefined) {
      throw new UsageError(
        `the shell must be bash, zsh or fish, got "${shell}"`,
      );
    }
    console.log(script(await loadCandidates(table)));
    return 0;
  },
});
