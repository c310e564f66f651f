/**
 * Instruments a module so that each call of a function reports its position and
 * its local variables, before every statement and after every `await`. The
 * added code is synchronous, so promise jobs keep their order.
 *
 * @module
 */
import { type AnyNode, type Function, type Program } from "acorn";
import { ancestor as walk } from "acorn-walk";
import { type Scope, type ScopeManager, type Variable } from "eslint-scope";
import { type CallSite } from "./loaded_program.ts";
import { lineOf } from "./parse_module.ts";
import { type SourceEdits } from "./source_edits.ts";

/** The variable whose value distinguishes concurrent calls of a function. */
const CALL = "$glomersCall";

/** @param probe an expression whose value is the probe */
export function exposeLocals(
  tree: Program,
  scopes: ScopeManager,
  edits: SourceEdits,
  probe: string,
  file: string,
): void {
  /** Returns a call of the probe, without the closing parenthesis. */
  const reach = (node: AnyNode, ancestors: readonly AnyNode[]): string => {
    const depth = ancestors.findLastIndex(isFunction);
    const owner = ancestors[depth] as Function;
    const site: CallSite = {
      name: nameOf(owner, ancestors[depth - 1]),
      file,
      line: lineOf(node),
      lastLine: node.loc?.end.line ?? lineOf(node),
    };
    const around = ancestors.slice(depth)
      .flatMap((node) => scopes.acquire(node as never, true) ?? []);
    const readers = localsIn(around).map(({ name, identifiers: [first] }) => {
      const place = JSON.stringify(`${file}:${lineOf(first as never)}`);
      return `["${name}",${place},()=>${name}]`;
    });
    const call = owner.expression
      ? JSON.stringify(`${file}:${owner.start}`)
      : CALL;
    return `${probe}.reach(${call},${JSON.stringify(site)},()=>[${readers}]`;
  };
  const openings: [offset: number, text: string][] = [];
  const wrap = ({ start, end }: AnyNode, open: string, close: string) => {
    openings.push([start, open]);
    edits.insert(end, close);
  };
  walk(tree, {
    Statement(node, _, ancestors) {
      const around = ancestors.slice(0, -1);
      const { type } = around[around.length - 1];
      if (!around.some(isFunction) || type === "LabeledStatement") return;
      if (node.type === "BlockStatement") return;
      const call = `${reach(node, around)});`;
      if (/Block|Switch/.test(type)) wrap(node, call, "");
      else wrap(node, `{${call}`, "}");
    },
    AwaitExpression(node, _, ancestors) {
      if (!ancestors.some(isFunction)) return;
      wrap(node, `${reach(node, ancestors)},`, ")");
    },
    Function({ body, expression }, _, ancestors) {
      if (!expression) openings.push([body.start + 1, `const ${CALL}={};`]);
      else if (body.type === "CallExpression") {
        wrap(body, `(${reach(body, ancestors)}),`, ")");
      }
    },
  });
  // Children are visited first, but their code must begin last.
  for (const [offset, text] of openings.reverse()) edits.insert(offset, text);
}

const isFunction = ({ type }: AnyNode): boolean => type.includes("Function");

function nameOf({ id }: Function, parent: AnyNode): string {
  const key = id ??
    ("key" in parent ? parent.key : "id" in parent && parent.id);
  return key && "name" in key ? key.name : "a callback";
}

/**
 * Returns the visible variables of a function, including those that it uses from
 * the functions around it.
 *
 * @param scopes the function's scope, followed by the scopes nested in it
 */
function localsIn(scopes: readonly Scope[]): Variable[] {
  const captured = scopes[0].through.flatMap(({ resolved }) => resolved ?? []);
  const all = [...captured, ...scopes.flatMap(({ variables }) => variables)];
  const visible = new Map(all.map((variable) => [variable.name, variable]));
  return [...visible.values()].filter(({ defs }) =>
    ["Variable", "Parameter", "CatchClause"].includes(defs[0]?.type)
  );
}
