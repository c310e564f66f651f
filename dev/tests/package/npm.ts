/**
 * Packs the checkers package and installs it without using the network.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { buildPackage } from "../../package/build.ts";

/** Whether the machine has Node.js and npm. */
export const HAS_NPM: boolean = ["node", "npm"].every((name) =>
  (Deno.env.get("PATH") ?? "").split(":").some((folder) => {
    try {
      return Deno.statSync(`${folder}/${name}`).isFile;
    } catch {
      return false;
    }
  })
);

/** The folder of core-js in Deno's cache. */
const coreJs = fileURLToPath(
  new URL("../../", import.meta.resolve("core-js/actual/json/parse.js")),
);

/**
 * Returns the cached folders of the dependencies, which are stored by name and
 * version.
 */
const packagesFor = (
  { dependencies }: { readonly dependencies: Readonly<Record<string, string>> },
): string[] =>
  Object.entries(dependencies).map(([name, version]) =>
    `${coreJs}../../${name}/${version}`
  );

/** A temporary project with the package installed. */
export class Installed implements AsyncDisposable {
  private constructor(
    readonly folder: string,
    /** The output of `npm pack`. */
    readonly packed: {
      readonly size: number;
      readonly files: readonly { readonly path: string }[];
    },
  ) {}

  static async make(): Promise<Installed> {
    const folder = await Deno.makeTempDir();
    const own = `${folder}/package`;
    buildPackage(own);
    const [packed] = JSON.parse(
      await run(own, "npm", "pack", "--json", "--pack-destination", folder),
    );
    const manifest = JSON.parse(
      await Deno.readTextFile(`${own}/package.json`),
    );
    const write = (name: string, text: string) =>
      Deno.writeTextFile(`${folder}/${name}`, text);
    await write("package.json", '{"private":true,"type":"module"}');
    await run(
      folder,
      "npm",
      "install",
      "--offline",
      "--ignore-scripts",
      "--no-audit",
      "--no-fund",
      "--install-links=false",
      `./${packed.filename}`,
      ...packagesFor(manifest),
    );
    return new Installed(folder, packed);
  }

  async write(name: string, text: string): Promise<void> {
    await Deno.writeTextFile(`${this.folder}/${name}`, text);
  }

  /** Runs a program in Node.js and returns its output. */
  async node(text: string): Promise<string> {
    await this.write("main.js", text);
    return await run(this.folder, "node", "main.js");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Deno.remove(this.folder, { recursive: true });
  }
}

async function run(
  cwd: string,
  command: string,
  ...args: readonly string[]
): Promise<string> {
  const { success, ...output } = await new Deno.Command(command, {
    args: [...args],
    cwd,
    env: { NO_COLOR: "1", npm_config_update_notifier: "false" },
  }).output();
  const [stdout, stderr] = [output.stdout, output.stderr]
    .map((bytes) => new TextDecoder().decode(bytes));
  if (success) return stdout;
  throw new Error(`${command} ${args.join(" ")}: ${stdout}${stderr}`);
}
