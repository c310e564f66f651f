/**
 * Finds the places at which a module writes a note that may accompany a verdict.
 *
 * @module
 */
type Node = Deno.lint.Node | Deno.lint.TSParameterProperty;

/** The functions that record a note: those of `Assumptions`, and a rule's `assume`. */
const RECORDS_NOTE =
  /(^|\.#?)(applyWithWarning|observeRoutine|withNote|notes\.push|(log|assumptions)\.(apply|observe))$|^(this\.#?)?assume$/;
/** The name of something that holds, returns or adds notes. */
const NAMES_NOTES = /(^|[.#])notes?(\.\w+)?$|^notesOn|Notes?$|_NOTE$/;
/** The start of a string literal with two words. */
const PROSE = /["`][^"`]*[\w}:.] [\w$]/;

/** Returns the source text of each note in a module, on one line. */
export function notesIn(path: string, source: string): string[] {
  const textOf = ({ range }: Node): string => source.slice(...range);
  const notes: Node[] = [];
  const add = (node: Node): void => {
    const [start, end] = node.range;
    const isPart = notes.some(({ range }) =>
      range[0] <= start && end <= range[1]
    );
    if (!isPart) notes.push(node);
  };
  const isInNotes = (node: Node): boolean => {
    if (node.type === "Program") return false;
    const name = nameOf(node);
    return name !== undefined && NAMES_NOTES.test(textOf(name)) ||
      "parent" in node && isInNotes(node.parent);
  };
  const addIfNote = (node: Node): void => {
    const isCompared = "parent" in node &&
      node.parent.type === "BinaryExpression" && node.parent.operator !== "+";
    if (!isCompared && PROSE.test(textOf(node)) && isInNotes(node)) add(node);
  };
  const visitor: Deno.lint.LintVisitor = {
    CallExpression(node) {
      if (RECORDS_NOTE.test(textOf(node.callee))) add(node);
    },
    "BinaryExpression[operator='+']": addIfNote,
    TemplateLiteral: addIfNote,
    Literal: addIfNote,
  };
  const plugin = { name: "notes", rules: { find: { create: () => visitor } } };
  Deno.lint.runPlugin(plugin, path, source);
  return notes.map((node) => {
    // A longer text is often defined just before the call that records it.
    const [start, end] = node.range;
    const definition = /[( ]text[,)]/.test(textOf(node))
      ? source.lastIndexOf("const text =", start)
      : -1;
    return source.slice(definition < 0 ? start : definition, end)
      .replace(/["`]\s*\+\s*["`]/g, "").replace(/\s+/g, " ");
  });
}

/** Returns the name that a node declares or calls. */
function nameOf(node: Node): Node | undefined {
  switch (node.type) {
    case "VariableDeclarator":
    case "FunctionDeclaration":
      return node.id ?? undefined;
    case "Property":
    case "MethodDefinition":
      return node.key;
    case "CallExpression":
      return node.callee;
    default:
      return undefined;
  }
}
