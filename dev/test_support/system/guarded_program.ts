/**
 * Runs small programs in a worker process, where the globals are replaced.
 *
 * @module
 */
import { parseRun } from "@glomers/cluster/options";
import { SeedPool } from "@glomers/search/pool";
import { type Verdict } from "@glomers/search";
import { folderWith } from "./files.ts";

/** Program templates, keyed by the place where they run the given code. */
export const places: Readonly<Record<string, (code: string) => string>> = {
  import: (code) => `${code}; export default () => {};`,
  start: (code) => `export default () => { ${code} };`,
  "a handler": (code) =>
    `export default (node) => node.serve("echo", {
      echo({ echo }) { ${code}; return { type: "echo_ok", echo }; },
    });`,
  "a timer": (code) =>
    `export default (node) => {
      node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
      node.after(100, () => { ${code} });
    };`,
  "a promise that nobody awaits": (code) =>
    `export default (node) => node.serve("echo", {
      echo({ echo }) {
        (async () => { await null; ${code} })();
        return { type: "echo_ok", echo };
      },
    });`,
};

type Files = Readonly<Record<string, string>>;

const poolFor = (path: string): SeedPool =>
  new SeedPool({ programs: [path], size: 1, timeout: 60 });

/** Writes a program and its other files, and returns the program's path. */
function writeProgram(folder: string, text: string, files: Files): string {
  for (const [name, content] of Object.entries(files)) {
    Deno.writeTextFileSync(`${folder}/${name}`, content);
  }
  const program = `${folder}/program.ts`;
  Deno.writeTextFileSync(program, text);
  return program;
}

function runSeed(pool: SeedPool, program: string, flags: string) {
  const all = `-w echo --node-count 2 --time-limit 2 --seed x ${flags}`;
  const args = [...all.trim().split(" "), "--program", program];
  return pool.run({ run: parseRun(args), want: "hash" });
}

/** Runs a seed of a program in a new worker, with other files in its folder. */
export async function runProgram(
  text: string,
  files: Files = {},
  flags = "",
): Promise<Verdict> {
  using folder = folderWith({});
  const program = writeProgram(folder.path, text, files);
  await using pool = poolFor(program);
  return await runSeed(pool, program, flags);
}

/**
 * Runs many programs in one worker, which takes a second to start. The worker
 * may read their common folder, but no npm package.
 */
export class ProgramRunner implements AsyncDisposable {
  readonly #folder = folderWith({});
  readonly #pool = poolFor(this.#folder.path);
  #runs = 0;

  /** Like {@linkcode runProgram}, but in a subfolder such as `run-1`. */
  run(text: string, files: Files = {}, flags = ""): Promise<Verdict> {
    const folder = `${this.#folder.path}/run-${++this.#runs}`;
    Deno.mkdirSync(folder);
    return runSeed(this.#pool, writeProgram(folder, text, files), flags);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.close();
    this.#folder[Symbol.dispose]();
  }
}
