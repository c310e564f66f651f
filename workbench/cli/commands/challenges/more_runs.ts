/**
 * The command to try after a program of one's own has run a challenge.
 *
 * @module
 */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { quoted } from "../../../../checkers/util/flags.ts";
import { isCompiled } from "../../../cluster/nodes/executable.ts";
import { calledAs } from "../../../run/called_as.ts";
import { pathArgument } from "../../../run/path_argument.ts";
import {
  type Challenge,
  type Pace,
  runArguments,
  searchArguments,
} from "../../../workloads/challenges.ts";
import { isFile } from "../../given_file.ts";

const isInGoModule = (folder: string): boolean =>
  isFile(join(folder, "go.mod")) ||
  (dirname(folder) !== folder && isInGoModule(dirname(folder)));

/** What `simulate` can run of a program that was judged, if there is any. */
function sourceOf(bin: string): string | undefined {
  if (/\.[cm]?[jt]s$/.test(bin)) return bin;
  if (!isCompiled(bin)) return undefined;
  const folder = dirname(bin);
  const beside = [".go", ".rs", ".c"].map((it) => bin + it).find(isFile);
  const mains = isInGoModule(folder) ? mainsIn(folder) : [];
  // The files of a package belong together, unless each is a program.
  if (mains.length === 1 && (beside?.endsWith(".go") ?? true)) return folder;
  return beside ?? (isFile(join(folder, "go.mod")) ? folder : undefined);
}

/** The files in Go that have a function main. */
const mainsIn = (folder: string): string[] =>
  readdirSync(folder).map((name) => join(folder, name)).filter((file) =>
    file.endsWith(".go") && isFile(file) &&
    /^func main\(/m.test(readFileSync(file, "utf8"))
  );

/** Returns a suggestion, with its command on the next line. */
export function moreRuns(
  { bin, pace, nodeArguments }: {
    readonly bin: string;
    readonly pace: Pace;
    readonly nodeArguments: readonly string[];
  },
  challenge: Challenge,
  passed: boolean,
): string {
  const source = sourceOf(bin);
  const same = runArguments(challenge, pace);
  const words = source === undefined
    ? [
      "--bin",
      pathArgument(relative("", bin)),
      ...same,
      ...passed ? ["--test-count", "10"] : [],
    ]
    : [
      "--program",
      pathArgument(relative("", source)),
      ...passed ? searchArguments(challenge) : same,
    ];
  if (nodeArguments.length > 0) words.push("--", ...nodeArguments);
  const command = source === undefined
    ? "workbench test"
    : "workbench simulate";
  const afterFailure = source === undefined
    ? "After fixing the node, run the test again:"
    : "Simulate it, to get a failure that can be replayed and shrunk:";
  const why = passed ? "That was one run. Try many more:" : afterFailure;
  return `${why}\n  ${calledAs(command)} ${quoted(words)}`;
}
