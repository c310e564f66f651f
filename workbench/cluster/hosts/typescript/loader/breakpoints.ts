/**
 * Inserts conditional `debugger` statements into a module. Whenever the
 * module's code is called or resumes after an `await`, it reaches one of them
 * before it begins another statement.
 *
 * @module
 */
import {
  type AnyNode,
  type ArrowFunctionExpression,
  getLineInfo,
  type Program,
} from "acorn";
import { simple as walk } from "acorn-walk";
import { lineOf } from "./parse_module.ts";
import { type PauseSite } from "./pause_site.ts";
import { type SourceEdits } from "./source_edits.ts";

export interface Breakpoints {
  /** Checks whether a site gets a conditional `debugger` statement. */
  includes(site: PauseSite): boolean;
  /** Called whenever the program reaches an included site. */
  shouldPause(site: PauseSite): boolean;
}

/** @param condition an expression whose value is `shouldPause` */
export function insertBreakpoints(
  tree: Program,
  edits: SourceEdits,
  file: string,
  breakpoints: Breakpoints,
  condition: string,
): void {
  const loops = loopSites(tree);
  const pauseAt = (offset: number): string => {
    const { line } = getLineInfo(edits.code, offset);
    const site = { file, line, offset, ...loops.get(offset) };
    return breakpoints.includes(site)
      ? `if(${condition}(${JSON.stringify(site)}))debugger;`
      : "";
  };
  /** Returns the code before and after a statement. */
  const around = ({ start, end }: AnyNode, returns: boolean): string[] => {
    // No statement follows an `await` in a returned expression.
    const last = returns ? pauseAt(end - 1) : "";
    return last === ""
      ? [pauseAt(start), ""]
      : [`${pauseAt(start)}try{`, `}finally{${last}}`];
  };
  const addTo = (node: AnyNode, open = "", close = ""): void => {
    const [before, after] = around(node, node.type === "ReturnStatement");
    if (before === "") return;
    edits.insert(node.start, open + before);
    edits.insert(node.end, after + close);
  };
  const addToBranch = (node?: AnyNode | null): void => {
    if (node && node.type !== "BlockStatement") addTo(node, "{", "}");
  };
  const loop = ({ body }: { body: AnyNode }): void => addToBranch(body);
  // Children are visited first, so their closing braces are inserted first.
  walk(tree, {
    BlockStatement({ body, end }) {
      for (const statement of body) addTo(statement);
      const last = pauseAt(end - 1);
      if (last !== "") edits.insert(end - 1, `;${last}`);
    },
    SwitchStatement({ cases }) {
      for (const node of cases.flatMap((c) => c.consequent)) addTo(node);
    },
    IfStatement({ consequent, alternate }) {
      addToBranch(consequent);
      addToBranch(alternate);
    },
    ...loopVisitors(loop),
    ArrowFunctionExpression(node) {
      if (!node.expression) return;
      const [before, after] = around(node.body, node.async);
      if (before === "") return;
      edits.insert(afterArrow(node, edits.code), `{${before}return(`);
      edits.insert(node.end, `)${after}}`);
    },
  });
}

/** Finds the sites at which loops and their iterations begin, by offset. */
function loopSites(tree: Program): Map<number, Partial<PauseSite>> {
  const sites = new Map<number, Partial<PauseSite>>();
  const loop = (node: AnyNode & { body: AnyNode }): void => {
    const { start: offset, body } = node;
    const first = body.type === "BlockStatement"
      ? body.body.at(0)?.start ?? body.end - 1
      : body.start;
    const repeatsLoop = { line: lineOf(node), offset };
    sites.set(offset, { entersLoop: offset });
    sites.set(first, { ...sites.get(first), repeatsLoop });
  };
  walk(tree, {
    ...loopVisitors(loop),
    LabeledStatement: ({ start, body }) =>
      sites.set(start, { ...sites.get(body.start) }),
  });
  return sites;
}

const loopVisitors = <Visitor>(loop: Visitor) => ({
  ForStatement: loop,
  ForInStatement: loop,
  ForOfStatement: loop,
  WhileStatement: loop,
  DoWhileStatement: loop,
});

/** Returns the offset of the body, including any parentheses around it. */
function afterArrow(
  { start, params, body }: ArrowFunctionExpression,
  code: string,
): number {
  const from = params.at(-1)?.end ?? start;
  const text = code.slice(from, body.start)
    .replaceAll(/\/\*[^]*?\*\/|\/\/.*/g, ({ length }) => " ".repeat(length));
  return from + text.search(/(?<==>\s*)[^\s]|$/);
}
