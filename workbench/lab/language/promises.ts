/**
 * Finds a forgotten `await`. The compiler accepts many uses of a promise as a
 * value, such as `"total: " + promise`.
 *
 * @module
 */
import ts from "typescript";
import { type OpenFile } from "./project.ts";
import { type SourceProblem } from "./protocol.ts";
import { nodesIn } from "./syntax.ts";

const { SyntaxKind } = ts;

const MESSAGE = "This is a promise, but it is used as a value. " +
  "Put `await` before it, in an `async` function.";

const FLOATING_MESSAGE =
  "The program continues before this call has finished. " +
  "Put `await` before it, in an `async` function. To let it run in the " +
  "background, handle its failure with `.catch(...)`.";

/** The library's methods that a program almost always has to wait for. */
const AWAITED = /^"\/lib\/(?:node|rpc)\/\w+"\.(?:KV\.\w+|\w+\.(?:rpc|sleep))$/;

/** The operators that store a promise or test its identity. */
const HARMLESS = ["=", "??=", "||=", "&&=", ",", "instanceof"];
const EQUALITIES = ["==", "!=", "===", "!=="];
const LOGICAL = ["&&", "||", "??"];

/** The built-in functions that convert their arguments. */
const CONVERSION =
  /^(?:String|Number|Boolean|parseInt|parseFloat|JSON\.stringify|Math\.\w+|Object\.(?:keys|values|entries))$/;

/** Returns a warning for each promise that lacks an `await`. */
export function misusedPromises({ file, checker }: OpenFile): SourceProblem[] {
  return nodesIn(file)
    .filter(ts.isExpression)
    .filter((node) => isUsedAsValue(node, checker) || isFloating(node, checker))
    .filter((node) => isPromise(node, checker))
    .map((node) => ({
      from: node.getStart(),
      to: node.end,
      severity: "warning",
      message: isFloating(node, checker) ? FLOATING_MESSAGE : MESSAGE,
    }));
}

/** Checks whether a call of an {@linkcode AWAITED} method is a whole statement. */
function isFloating(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (!ts.isCallExpression(node) || !ts.isExpressionStatement(node.parent)) {
    return false;
  }
  const method = checker.getSymbolAtLocation(node.expression);
  return method !== undefined &&
    AWAITED.test(checker.getFullyQualifiedName(method));
}

/** An optional promise does not count, because testing it is meaningful. */
function isPromise(node: ts.Node, checker: ts.TypeChecker): boolean {
  const type = checker.getTypeAtLocation(node);
  return (type.isUnion() ? type.types : [type]).every(isPromiseType);
}

const isPromiseType = (type: ts.Type): boolean =>
  type.getProperty("then") !== undefined;

function isUsedAsValue(node: ts.Expression, checker: ts.TypeChecker): boolean {
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) {
    const operator = parent.operatorToken.getText();
    if (LOGICAL.includes(operator)) {
      return node === parent.left && !mayBeMissing(node);
    }
    if (!EQUALITIES.includes(operator)) return !HARMLESS.includes(operator);
    const other = node === parent.left ? parent.right : parent.left;
    const type = checker.getTypeAtLocation(other).getNonNullableType();
    const mayBePromise = isPromiseType(type) || type.flags & ts.TypeFlags.Any;
    return !mayBePromise && !mayBeMissing(node);
  }
  if (ts.isConditionalExpression(parent)) {
    return node === parent.condition && !mayBeMissing(node);
  }
  if (ts.isCallExpression(parent)) {
    return CONVERSION.test(parent.expression.getText());
  }
  if (ts.isPropertyAccessExpression(parent)) {
    return node === parent.expression && parent.name.text !== "" &&
      checker.getSymbolAtLocation(parent.name) === undefined;
  }
  if (ts.isPropertyAssignment(parent)) {
    return node === parent.initializer && isMessage(parent.parent, checker);
  }
  if (ts.isShorthandPropertyAssignment(parent)) {
    return isMessage(parent.parent, checker);
  }
  switch (parent.kind) {
    case SyntaxKind.IfStatement:
    case SyntaxKind.WhileStatement:
    case SyntaxKind.DoStatement:
    case SyntaxKind.PrefixUnaryExpression:
      return !mayBeMissing(node);
    case SyntaxKind.TemplateSpan:
    case SyntaxKind.SwitchStatement:
    case SyntaxKind.ForInStatement:
    case SyntaxKind.ForOfStatement:
    case SyntaxKind.SpreadElement:
    case SyntaxKind.SpreadAssignment:
    case SyntaxKind.ElementAccessExpression:
      return true;
    default:
      return false;
  }
}

/** The type of `pending[key]` omits that the entry may not exist. */
const mayBeMissing = (node: ts.Node): boolean =>
  ts.isElementAccessExpression(node);

/** Checks whether an object has a `type`, and is passed on or returned. */
const isMessage = (
  object: ts.ObjectLiteralExpression,
  checker: ts.TypeChecker,
): boolean =>
  object.properties.some(({ name }) => name?.getText() === "type") &&
  checker.getContextualType(object) !== undefined;
