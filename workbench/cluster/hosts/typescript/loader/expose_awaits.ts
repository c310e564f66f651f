/**
 * Instruments a module so that each `await` reports its line and its promise.
 * The added code is synchronous, so promise jobs keep their order.
 *
 * @module
 */
import { type AnyNode, type Function, type Program } from "acorn";
import { ancestor as walk } from "acorn-walk";
import { type AwaitSite } from "./loaded_program.ts";
import { lineOf } from "./parse_module.ts";
import { type SourceEdits } from "./source_edits.ts";

/** The variable whose value distinguishes concurrent calls of a function. */
const CALL = "$glomersCall";

const SLEEP = /\b(?:sleep|setTimeout)\(/;
const REPLY = /\.(?:rpc|retry|timestamp|read|readOr|write|cas|update)\(/;

/**
 * Checks whether a statement is a loop that may run until the node stops, and is
 * not a timer. A timer's loop is paced by a sleep, so its other waits should end.
 */
function isWorkerLoop(node: AnyNode, code: string): boolean {
  const isOpenEnded = node.type === "WhileStatement" ||
    node.type === "DoWhileStatement" ||
    node.type === "ForStatement" && !node.test;
  if (!isOpenEnded) return false;
  const [first] = node.body.type === "BlockStatement" ? node.body.body : [];
  return first?.type !== "ExpressionStatement" ||
    !SLEEP.test(code.slice(first.start, first.end));
}

/** @param probe an expression whose value is the probe */
export function exposeAwaits(
  tree: Program,
  edits: SourceEdits,
  probe: string,
  file: string,
): void {
  walk(tree, {
    AwaitExpression(node, _, ancestors) {
      const owner = ancestors.findLast(({ type }) => type.includes("Function"));
      if (owner === undefined) return;
      const code = edits.code.slice(node.start, node.end);
      const site: AwaitSite = {
        location: { file, line: lineOf(node) },
        waitsFor: REPLY.test(code)
          ? "a reply"
          : SLEEP.test(code)
          ? "a sleep to end"
          : "a promise",
        mayBeIdle: ancestors.slice(ancestors.indexOf(owner))
          .some((each) => isWorkerLoop(each as AnyNode, edits.code)),
      };
      const call = (owner as Function).expression ? "{}" : CALL;
      edits.insert(
        node.start + "await".length,
        ` ${probe}.awaits(${call},${JSON.stringify(site)},${probe}.begin(),`,
      );
      edits.insert(node.end, ")");
    },
    Function({ body, expression, async }) {
      if (async && !expression) {
        edits.insert(body.start + 1, `const ${CALL}={};`);
      }
    },
  });
}
