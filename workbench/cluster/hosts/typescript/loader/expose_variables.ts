/**
 * Instruments a module so that a {@linkcode ProgramProbe} can read its
 * variables. Code is inserted only after the opening brace of a function and
 * before the closing brace of a class, so stack traces keep their positions.
 *
 * @module
 */
import { type Class, type Function, type Program } from "acorn";
import { simple as walk } from "acorn-walk";
import { type Scope, type ScopeManager, type Variable } from "eslint-scope";
import { lineOf } from "./parse_module.ts";
import { type SourceEdits } from "./source_edits.ts";

/**
 * Instruments the functions and classes of a module.
 *
 * @param probe an expression whose value is the probe
 * @returns the statements that must precede the module's code
 */
export function exposeVariables(
  tree: Program,
  scopes: ScopeManager,
  edits: SourceEdits,
  probe: string,
  file: string,
): string {
  const listOf = (variables: readonly Variable[]): string =>
    variables.filter(isState).map(({ name, identifiers: [identifier] }) => {
      const place = JSON.stringify(`${file}:${lineOf(identifier as never)}`);
      return `["${name}",${place},()=>${name}]`;
    }).join();
  const constructors = new Set<unknown>();
  walk(tree, {
    MethodDefinition({ kind, value }) {
      if (kind === "constructor") constructors.add(value);
    },
    Class(node) {
      const fields = privateFieldsOf(node).map((name) =>
        `["#${name}",o=>#${name} in o?o.#${name}:void 0]`
      );
      const call = `${probe}.addClass(this,[${fields}])`;
      edits.insert(node.body.end - 1, `;static{${call}}`);
    },
  });
  const returned = new Set<unknown>();
  walk(tree, { ReturnStatement: ({ argument }) => returned.add(argument) });
  for (const scope of scopes.scopes) {
    if (scope.type !== "function") continue;
    const node = scope.block as unknown as Function;
    const parameters = scope.variables.filter(isParameter);
    // Without a closure or an `await`, local variables end with the call.
    const outlivesCall = node.async || scope.childScopes.length > 0;
    const variables = listOf(
      outlivesCall || returned.has(node) ? visibleVariables(scope) : [],
    );
    const self = constructors.has(node) ? ",()=>this" : "";
    if (parameters.length === 0 || variables + self === "") continue;
    const call = `${probe}.isSetUp(${parameters.map(({ name }) => name)})&&` +
      `${probe}.addVariables([${variables}]${self})`;
    const { body } = node;
    if (body.type === "BlockStatement") {
      edits.insert(body.start + 1, `${call};`);
    } else if (returned.has(node)) {
      edits.insert(body.start, `(${call},`);
      edits.insert(body.end, ")");
    }
  }
  const [globalScope, moduleScope] = scopes.scopes;
  const usesProxy = globalScope.through
    .some(({ identifier }) => identifier.name === "Proxy");
  return (usesProxy ? `const Proxy=${probe}.Proxy;` : "") +
    `${probe}.addVariables([${listOf(moduleScope.variables)}]);`;
}

const isParameter = ({ defs }: Variable): boolean =>
  defs[0]?.type === "Parameter";

/** Excludes imports, functions, classes and parameters that never change. */
const isState = (variable: Variable): boolean =>
  variable.defs[0]?.type === "Variable" ||
  isParameter(variable) &&
    variable.references.some((use) => use.isWrite() && !use.init);

/** Returns the variables of a function and of the functions around it. */
function visibleVariables(innermost: Scope): Variable[] {
  const variables = new Map<string, Variable>();
  let scope: Scope | null = innermost;
  for (; scope !== null && scope.type !== "module"; scope = scope.upper) {
    for (const variable of scope.variables) {
      if (!variables.has(variable.name)) variables.set(variable.name, variable);
    }
  }
  return [...variables.values()];
}

const privateFieldsOf = ({ body }: Class): string[] =>
  body.body.flatMap((member) =>
    member.type === "PropertyDefinition" && !member.static &&
      member.key.type === "PrivateIdentifier"
      ? [member.key.name]
      : []
  );
