/**
 * Lint rules for node programs. They apply to the lesson programs, to the
 * modules in a lesson's `shared/` folder, and to the solutions in the project
 * root and in `beyond/`. The rules keep these programs testable with
 * `TestCluster`, which does not replace the global clocks and randomness.
 *
 * @module
 */
import { dirname, relative, resolve } from "node:path";

const ROOT = resolve(import.meta.dirname ?? "", "../..");

/** Checks whether a file is a module that the programs of one lesson share. */
const isSharedModule = (path: string): boolean =>
  /^lessons\W\w+\Wshared\W\w+\.ts$/.test(relative(ROOT, path));

/**
 * Returns the path by which a program imports the library, or `undefined` if
 * the file is not a program.
 */
export function libraryOf(filename: string): string | undefined {
  const path = resolve(filename);
  if (path === resolve(ROOT, "glomers.ts")) return undefined;
  if (dirname(path) === ROOT) return "./lib/maelstrom.ts";
  if (dirname(path) === resolve(ROOT, "beyond")) return "../lib/maelstrom.ts";
  if (isSharedModule(path)) return "../../../lib/maelstrom.ts";
  const isLessonProgram = /^lessons\W\w+\W\d_\w+\.ts$/.test(
    relative(ROOT, path),
  );
  return isLessonProgram ? "../../lib/maelstrom.ts" : undefined;
}

/** The globals that expose real time, randomness or I/O. */
const forbiddenGlobals: ReadonlySet<string> = new Set([
  "Date",
  "Deno",
  "clearInterval",
  "clearTimeout",
  "console",
  "crypto",
  "performance",
  "process",
  "setInterval",
  "setTimeout",
]);

/**
 * Returns whether an identifier refers to a global rather than a property with
 * the same name.
 */
function isReference(node: Deno.lint.Identifier): boolean {
  const { parent } = node;
  return parent.type === "MemberExpression"
    ? parent.object === node
    : (parent.type === "CallExpression" || parent.type === "NewExpression") &&
      parent.callee === node;
}

function inPrograms(
  visitor: (context: Deno.lint.RuleContext) => Deno.lint.LintVisitor,
): Deno.lint.Rule {
  return {
    create: (context) =>
      libraryOf(context.filename) === undefined ? {} : visitor(context),
  };
}

const plugin: Deno.lint.Plugin = {
  name: "programs",
  rules: {
    "through-node": inPrograms((context) => ({
      Identifier(node) {
        if (!forbiddenGlobals.has(node.name) || !isReference(node)) return;
        context.report({
          node,
          message: `A node program must not use ${node.name} directly`,
          hint:
            "Use the node's methods instead: now, random, sleep, after, every, log or send.",
        });
      },
      'MemberExpression[object.name="Math"][property.name="random"]'(
        node: Deno.lint.MemberExpression,
      ) {
        context.report({
          node,
          message: "A node program must not use Math.random directly",
          hint:
            "Use node.random(), which is derived from the simulation's seed.",
        });
      },
    })),
    "library-only": inPrograms((context) => ({
      ImportDeclaration(node) {
        const library = libraryOf(context.filename);
        if (node.source.value === library) return;
        const target = resolve(dirname(context.filename), node.source.value);
        if (node.source.value.startsWith("./") && isSharedModule(target)) {
          return;
        }
        context.report({
          node,
          message: `A node program may import only ${library}`,
        });
      },
    })),
  },
};

export default plugin;
