/**
 * Renders declarations and doc comments. A comment may come from a stranger's
 * link, so it is never parsed as HTML.
 *
 * @module
 */
import { EditorView } from "@codemirror/view";
import { type SymbolDescription } from "../../../language/protocol.ts";

function element(tag: string, ...children: (Node | string)[]): HTMLElement {
  const parent = document.createElement(tag);
  parent.append(...children);
  return parent;
}

/** Renders a paragraph that may contain code spans. */
export const renderParagraph = (text: string): HTMLElement =>
  element(
    "p",
    ...text.split(/`([^`]+)`/).map((part, i) =>
      i % 2 ? element("code", part) : part
    ),
  );

const renderBlock = (text: string): HTMLElement =>
  text.startsWith("# ") ? element("h4", text.slice(2)) : renderParagraph(text);

export function renderDescription(
  { declaration, emphasis, documentation }: SymbolDescription,
): HTMLElement {
  const { from = 0, to = 0 } = emphasis ?? {};
  const heading = element(
    "pre",
    declaration.slice(0, from),
    element("b", declaration.slice(from, to)),
    declaration.slice(to),
  );
  const blocks = documentation.split(/^```.*$/m).flatMap((part, i) =>
    i % 2
      ? [element("pre", part.trim())]
      : part.trim().split(/\n\n+|\n(?=- )/).filter(Boolean).map(renderBlock)
  );
  const description = element("div", heading, ...blocks);
  description.className = "description";
  return description;
}

export const descriptionTheme = EditorView.theme({
  ".description, .cm-tooltip-lint": {
    maxWidth: "min(480px, 85vw)",
    maxHeight: "240px",
    overflow: "auto",
  },
  ".description": { padding: "6px 8px", whiteSpace: "normal" },
  ".description > *, .cm-diagnostic p": { margin: "0" },
  ".description > * + *": { marginTop: "6px" },
  ".description pre": { whiteSpace: "pre-wrap", color: "var(--type-0)" },
  // A long type must leave room for the doc comment.
  ".description pre:first-child:not(:last-child)": {
    maxHeight: "6lh",
    overflow: "auto",
  },
  ".description b": { color: "var(--foreground)" },
  ".cm-tooltip.cm-completionInfo": { padding: "0" },
  ".cm-panel[role=status]": { margin: "0", padding: "4px 8px" },
});
