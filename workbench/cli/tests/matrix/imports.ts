/**
 * The programs whose modules a release has shared, duplicated or not found.
 *
 * @module
 */
import { INSTALLATION } from "@glomers/bundles/installation";
import { modulesBelow } from "@glomers/test-support/system";

export type Route = "process" | "--program" | "TestCluster" | "simulate()";

export interface Program {
  /** The top level of `node.ts`, which has imported `run` from a copy of `lib/`. */
  readonly top: string;
  /** A condition that the node requires for a correct reply. */
  readonly condition: string;
  /** Further files, and text to append to those of `lib/`. */
  readonly files?: Readonly<Record<string, string>>;
  /** Whether every route must reject the program. */
  readonly isWrong?: boolean;
  /** Whether the program depends on the guards, which a `TestCluster` lacks. */
  readonly needsGuards?: boolean;
  /** The routes that cannot run the program, as docs/languages.md states. */
  readonly except?: readonly Route[];
}

/** Checks that no other node has seen an object. */
const owns = (object: string): string =>
  `(${object}.owner ??= node.id) === node.id`;

const LIB = '"./lib/maelstrom.ts"';
const EDIT = "Node.prototype.isEdited = true;";

export const PROGRAMS: Readonly<Record<string, Program>> = {
  "a method on a class of the copy": {
    top: `import { RoundTrip } from ${LIB};
      const state = {};
      RoundTrip.prototype.state = () => state;`,
    condition: owns("new RoundTrip().state()"),
  },
  "a method on the class of the node": {
    top: "",
    condition: owns("Object.getPrototypeOf(node)"),
  },
  "a helper that changes a class through a re-export": {
    top: 'import { RoundTrip } from "./helper.ts";',
    condition: owns("RoundTrip"),
    files: { "helper.ts": `export * from ${LIB};` },
  },
  "a dynamic import of the copy": {
    top: `const { json } = await import("./lib/" + "maelstrom.ts");`,
    condition: owns("json"),
  },
  "a class from its own file": {
    top: `import { Node, SelectiveRepeat } from ${LIB};
      import { RoundTrip } from "./lib/blocks/round_trip.ts";`,
    condition: `node instanceof Node &&
      new SelectiveRepeat(node, { transmit() {} }).roundTrip instanceof RoundTrip`,
  },
  "an edited copy": {
    top: "",
    condition: "!node.isEdited",
    files: { "lib/node/node.ts": EDIT },
    isWrong: true,
  },
  "the imports of a TypeScript project": {
    top: 'import { a } from "./src/a.js";',
    condition: owns("a"),
    files: {
      "base.json": `{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }`,
      "tsconfig.json": `{ "extends": "./base.json", /* A comment */ }`,
      "src/a.ts": `export { b as a } from "./b";`,
      "src/b.ts": `export { c as b } from "./folder";`,
      "src/folder/index.ts": `export { d as c } from "@/d.js";`,
      "src/d.ts": "export const d: object = {};",
    },
    except: ["process"],
  },
  "a package with the project's version of a dependency": {
    top: 'import { version } from "shapes/lib/model";',
    condition: 'version === "own"',
    files: {
      "package.json": '{ "dependencies": { "shapes": "1.0.0" } }',
      "node_modules/shapes/package.json":
        '{ "name": "shapes", "version": "1.0.0" }',
      "node_modules/shapes/lib/model/index.js":
        'exports.version = require("acorn").version;',
      // The clone has a package of this name too.
      "node_modules/acorn/package.json":
        '{ "name": "acorn", "version": "0.0.1" }',
      "node_modules/acorn/index.js": 'exports.version = "own";',
    },
    // A test needs the project's configuration, and this one has the clone's.
    except: ["process", "TestCluster"],
  },
  "a constant global, streams, a subclass of Date and Iterator": {
    top: `import process from "node:process";
      import { PassThrough } from "node:stream";
      Object.defineProperty(globalThis, "APP", { value: {}, configurable: false });
      class Day extends Date {}`,
    condition:
      `(new PassThrough().write("text\\n"), process.stderr.write(""), true) &&
      ${owns("globalThis.APP")} && new Day() instanceof Date &&
      Iterator.from([1]).some(Boolean)`,
    needsGuards: true,
  },
  "a required JSON file": {
    top: `import { createRequire } from "node:module";
      const { size } = createRequire(import.meta.url)("./data.json");`,
    condition: "size === 1",
    files: { "data.json": '{ "size": 1 }' },
    needsGuards: true,
    except: ["--program"],
  },
};

/** Returns the files of a project whose main module is `node.ts`. */
export function filesOf(
  { top, condition, files = {} }: Program,
): Record<string, string> {
  const library = modulesBelow("lib/").map((path) => [
    path,
    Deno.readTextFileSync(INSTALLATION + path) + (files[path] ?? ""),
  ]);
  return {
    ...files,
    ...Object.fromEntries(library),
    "node.ts": `import { run } from ${LIB};
      ${top}
      export default function program(node) {
        node.serve("echo", {
          echo: ({ echo }) => ({ type: "echo_ok", echo: ${condition} ? echo : "wrong" }),
        });
      }
      if (import.meta.main) await run(program);`,
  };
}
