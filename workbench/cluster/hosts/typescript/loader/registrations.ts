/**
 * Finds the calls for which the line in a stack trace is not the best line to
 * show for a handler or a timer.
 *
 * @module
 */
import { type AnyNode, type CallExpression, type Program } from "acorn";
import { ancestor as walk } from "acorn-walk";
import { type Registrations } from "./loaded_program.ts";
import { lineOf } from "./parse_module.ts";

/** The functions whose last or first argument is a handler or a task. */
const REGISTERS_LAST = /^(?:on|onInit|after|every)$/;
const REGISTERS_FIRST = /^set(?:Timeout|Interval|Immediate)$/;

export function findRegistrations(tree: Program): Registrations {
  const wrapperLines = new Set<number>();
  const handlerLines = new Map<string, number>();
  walk(tree, {
    CallExpression(call, _, ancestors) {
      const name = nameOf(calledName(call));
      const last = call.arguments.at(-1);
      if (name === "serve" && last?.type === "ObjectExpression") {
        for (const property of last.properties) {
          if (property.type !== "Property") continue;
          const key = `${lineOfCall(call)} ${nameOf(property.key)}`;
          handlerLines.set(key, lineOf(property));
        }
      }
      const callback = REGISTERS_LAST.test(name)
        ? last
        : REGISTERS_FIRST.test(name)
        ? call.arguments[0]
        : undefined;
      // A wrapper passes its parameter on, or calls it from another function.
      for (const use of [callback, call.callee]) {
        const outermost = use && callAround(use, ancestors);
        if (outermost && (use === callback || outermost !== call)) {
          wrapperLines.add(lineOfCall(outermost));
        }
      }
    },
  });
  return { wrapperLines, handlerLines };
}

/**
 * If a node is the parameter of a named function, returns the outermost call in
 * that function that contains the node.
 */
function callAround(
  node: AnyNode,
  ancestors: readonly AnyNode[],
): CallExpression | undefined {
  if (node.type !== "Identifier") return undefined;
  const owner = ancestors.findLastIndex((ancestor) =>
    "params" in ancestor &&
    ancestor.params.some((parameter) => nameOf(parameter) === node.name)
  );
  if (owner < 0 || "arguments" in ancestors[owner - 1]) return undefined;
  return ancestors.slice(owner).find((inner) =>
    inner.type === "CallExpression"
  );
}

const calledName = ({ callee }: CallExpression): AnyNode =>
  callee.type === "MemberExpression" ? callee.property : callee;

/** Returns the line that a stack trace shows for a call. */
const lineOfCall = (call: CallExpression): number => lineOf(calledName(call));

const nameOf = (node: AnyNode): string =>
  node.type === "Identifier"
    ? node.name
    : node.type === "Literal"
    ? `${node.value}`
    : "";
