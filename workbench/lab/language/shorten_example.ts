/**
 * Shortens the example of a doc comment for a tooltip. The library's examples
 * are complete tests, whose setup would push the call out of view.
 *
 * @module
 */
import ts from "typescript";
import { nodesIn } from "./syntax.ts";

/**
 * Removes the imports from the code blocks in a text. It also replaces a test
 * cluster with its node program, unless that would remove every use of `name`.
 */
export const shortenExample = (markdown: string, name: string): string =>
  markdown.replace(
    /(?<=^```ts\n).*?(?=\n```)/gms,
    (code) => excerpt(code, name),
  );

function excerpt(code: string, name: string): string {
  const file = ts.createSourceFile("", code, ts.ScriptTarget.Latest, true);
  const start = file.statements.findLast(ts.isImportDeclaration)?.end ?? 0;
  for (const statement of file.statements) {
    const program = nodesIn(statement).filter(ts.isNewExpression)
      .find(({ expression }) => expression.getText() === "TestCluster")
      ?.arguments?.[0];
    if (program === undefined || !ts.isArrowFunction(program)) continue;
    const { body } = program;
    const { pos, end } = ts.isBlock(body) ? body.statements : body;
    const text = code.slice(start, statement.getStart()) +
      code.slice(pos, end).replace(/^ {2}/gm, "").trim();
    if (text.split(/\W+/).includes(name)) return text.trim();
  }
  return code.slice(start).trim();
}
