/**
 * Lint rules for all code of the project, including the tests.
 *
 * @module
 */

/** Matches all code that spreads a literal, so other code need not be parsed. */
export const POSSIBLE_LITERAL_SPREAD = /\.\.\.\s*[[{(</]/;

type Spread = Deno.lint.SpreadElement | Deno.lint.JSXSpreadAttribute;

/** Removes `as`, `satisfies` and `!`, which have no effect at run time. */
function withoutTypes(node: Deno.lint.Expression): Deno.lint.Expression {
  switch (node.type) {
    case "TSAsExpression":
    case "TSNonNullExpression":
    case "TSSatisfiesExpression":
    case "TSTypeAssertion":
      return withoutTypes(node.expression);
    default:
      return node;
  }
}

/**
 * Tests whether the spread could be replaced by the elements of its literal.
 */
function isNoOp({ argument, parent }: Spread): boolean {
  const takesProperties = parent.type === "ObjectExpression" ||
    parent.type === "JSXOpeningElement";
  const literal = takesProperties ? "ObjectExpression" : "ArrayExpression";
  return withoutTypes(argument).type === literal;
}

/**
 * Forbids `{ ...{ a, b } }`, `[...[a, b]]`, `f(...[a, b])` and `<A {...{ a }}
 * />`. Such a spread has no effect except to bypass the formatter's line
 * breaking and TypeScript's check for excess properties.
 */
const noLiteralSpread: Deno.lint.Rule = {
  create(context) {
    const check = (node: Spread): void => {
      if (!isNoOp(node)) return;
      context.report({
        node,
        message: "Spreading a literal has no effect",
        hint:
          "Inline the elements of the literal, and let the formatter break lines.",
      });
    };
    return { SpreadElement: check, JSXSpreadAttribute: check };
  },
};

const plugin: Deno.lint.Plugin = {
  name: "style",
  rules: { "no-literal-spread": noLiteralSpread },
};

export default plugin;
