/**
 * Finds the Python that a name such as `python3` stands for on this system.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import process from "node:process";
import { RunError } from "@glomers/common";
import { IS_WINDOWS } from "@glomers/common/platform";

export interface Python {
  /** The path of the interpreter itself, and not of a launcher. */
  readonly executable: string;
  /** Whether the Python host can run it, which needs CPython 3.9 or later. */
  readonly hasHost: boolean;
}

/** Where to ask. Version managers choose by the folder and the environment. */
interface Place {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** JSON is ASCII, so a path arrives intact in every code page. */
const PROBE = `import json, sys
print(json.dumps({
    "executable": sys.executable,
    "hasHost": sys.version_info >= (3, 9) and sys.implementation.name == "cpython",
}))`;

/** The installer from python.org provides only `py`, unless a box is checked. */
const ON_WINDOWS = [["python"], ["py", "-3"], ["python3"]];

const found = new Map<string, Python | undefined>();

function probe(
  [command, ...flags]: readonly string[],
  { cwd, env }: Place,
): Python | undefined {
  const { status, stdout } = spawnSync(command, [...flags, "-c", PROBE], {
    cwd,
    env,
    encoding: "utf8",
    windowsHide: true,
  });
  // The placeholder of the Microsoft Store starts, but fails.
  const answer = status === 0 ? /^\{"executable".*/m.exec(stdout) : null;
  return answer ? JSON.parse(answer[0]) : undefined;
}

/**
 * Returns the interpreter for a command or a path from a shebang line. A launcher,
 * such as that of pyenv or of macOS, can take longer than a whole run, so it is
 * started only once.
 */
export function findPython(
  name: string = "python3",
  place: Place = {},
): Python | undefined {
  const { PATH } = place.env ?? process.env;
  const key = IS_WINDOWS ? `${PATH}` : JSON.stringify([name, PATH, place]);
  const commands = IS_WINDOWS ? ON_WINDOWS : [["/usr/bin/env", name]];
  return found.getOrInsertComputed(
    key,
    () => commands.values().map((words) => probe(words, place)).find(Boolean),
  );
}

/**
 * Returns the path of Python 3.
 *
 * @throws {RunError} if it is not installed
 */
export function requirePython(place?: Place): string {
  const python = findPython("python3", place);
  if (python !== undefined) return python.executable;
  const problem = IS_WINDOWS
    ? "neither `python` nor `py` starts it. The `python` that comes with " +
      "Windows only opens the Microsoft Store"
    : "`python3` does not start";
  throw new RunError(
    `Python is missing: ${problem}. Install it from ` +
      "https://www.python.org/downloads/ and try again.",
  );
}
