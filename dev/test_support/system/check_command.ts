/**
 * Runs the `check` command as a subprocess.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const main = fileURLToPath(
  new URL("../../../glomers.ts", import.meta.url),
);

/** A temporary folder in which the command runs. */
export class CheckFolder implements Disposable {
  readonly path = Deno.makeTempDirSync();

  write(name: string, ...lines: readonly string[]): this {
    Deno.writeTextFileSync(`${this.path}/${name}`, lines.join("\n") + "\n");
    return this;
  }

  async check(...args: readonly string[]) {
    const { code, stdout, stderr } = await this.#command(args).output();
    const [out, err] = [stdout, stderr].map((bytes) =>
      new TextDecoder().decode(bytes)
    );
    return { code, out, err };
  }

  /** Starts the command. The caller must read its stdout. */
  start(...args: readonly string[]): Deno.ChildProcess {
    return this.#command(args, "null").spawn();
  }

  #command(args: readonly string[], stderr: "piped" | "null" = "piped") {
    return new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        ...LOCK_FLAGS,
        "--allow-all",
        "--quiet",
        main,
        "check",
        ...args,
      ],
      cwd: this.path,
      stdin: "null",
      stdout: "piped",
      stderr,
    });
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}
