/**
 * Runs small programs in a worker process, where the globals are replaced.
 *
 * @module
 */
import { parseRun } from "@glomers/cluster/options";
import { SeedPool } from "@glomers/search/pool";
import { type Verdict } from "@glomers/search";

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

/** Runs a seed of a program, with other files in its folder. */
export async function runProgram(
  text: string,
  files: Readonly<Record<string, string>> = {},
  flags = "",
): Promise<Verdict> {
  const folder = await Deno.makeTempDir();
  try {
    for (const [name, content] of Object.entries(files)) {
      await Deno.writeTextFile(`${folder}/${name}`, content);
    }
    const program = `${folder}/program.ts`;
    await Deno.writeTextFile(program, text);
    await using pool = new SeedPool({
      programs: [program],
      size: 1,
      timeout: 60,
    });
    const all = `-w echo --node-count 2 --time-limit 2 --seed x ${flags}`;
    const args = [...all.trim().split(" "), "--program", program];
    return await pool.run({ run: parseRun(args), want: "hash" });
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
