/**
 * Instruments a module so that each `await` reports its line and its promise.
 * The added code is synchronous, so promise jobs keep their order.
 *
 * @module
 */
import { type Function, type Program } from "acorn";
import { ancestor as walk } from "acorn-walk";
import { type AwaitSite } from "./loaded_program.ts";
import { lineOf } from "./parse_module.ts";
import { type SourceEdits } from "./source_edits.ts";

/** The variable whose value distinguishes concurrent calls of a function. */
const CALL = "$glomersCall";

const SLEEP = /\b(?:sleep|setTimeout)\(/;
const REPLY = /\.(?:rpc|retry|timestamp|read|readOr|write|cas|update)\(/;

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
