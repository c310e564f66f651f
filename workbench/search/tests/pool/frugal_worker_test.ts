import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { parseRun } from "@glomers/cluster/options";
import { SeedPool } from "../../pool/seed_pool.ts";
import { knownFlags, v8Flags } from "../../pool/worker_flags.ts";
import { needs } from "@glomers/test-support";

/** Collects the arguments of the processes that this thread starts. */
function watchCommands(): { readonly args: string[] } & Disposable {
  const real = Deno.Command;
  const args: string[] = [];
  const install = (value: unknown): boolean =>
    Reflect.defineProperty(Deno, "Command", { value });
  install(
    class extends real {
      constructor(command: string | URL, options?: Deno.CommandOptions) {
        super(command, options);
        args.push(...options?.args ?? []);
      }
    },
  );
  return { args, [Symbol.dispose]: () => void install(real) };
}

Deno.test(
  "a worker that saves memory has other flags, but performs the same run",
  needs("slow"),
  async () => {
    const program = fileURLToPath(
      new URL("../../../../echo.ts", import.meta.url),
    );
    const flags = "-w echo --time-limit 1 --seed x --program".split(" ");
    const run = parseRun([...flags, program]);
    const hashes = [];
    for (const savesMemory of [false, true]) {
      const options = {
        programs: [program],
        size: 1,
        timeout: 60,
        savesMemory,
      };
      using commands = watchCommands();
      await using pool = new SeedPool(options);
      const { valid, hash } = await pool.run({ run, want: "hash" });
      assert.equal(
        commands.args.some((arg) => arg.includes("--memory-saver-mode")),
        savesMemory,
      );
      assert.equal(valid, true);
      hashes.push(hash);
    }
    assert.equal(hashes[0], hashes[1]);
  },
);

Deno.test("a flag that V8 lacks is omitted", () => {
  const known = "--max-semi-space-size=8";
  assert.deepEqual(knownFlags(["--no-such-flag=1", known]), [known]);
  assert.ok(v8Flags(true).includes("--memory-saver-mode"));
});
