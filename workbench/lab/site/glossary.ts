/**
 * Adds the definitions from docs/glossary.md to the terms that a lesson uses.
 *
 * @module
 */
import { marked } from "marked";

// cspell:ignore ments

/** Definitions as HTML, keyed by lowercase term. */
export type Glossary = ReadonlyMap<string, string>;

/** Parses a Markdown table in which each row begins with a bold term. */
export function glossaryIn(text: string): Glossary {
  const rows = text.matchAll(/^\| \*\*([\w -]+)\*\* *\| (.*?) *\|$/gm);
  return new Map(rows.map(([, word, meaning]) => [
    word.toLowerCase(),
    // Remove links, because they point to documentation pages that the lab does
    // not serve.
    marked.parseInline(meaning.replace(/: [^:]*\]\(.*\)$/, ""), {
      async: false,
    }).replaceAll(/<\/?a\b[^>]*>/g, ""),
  ]));
}

/**
 * Terms that are also everyday words. They get a definition only when
 * emphasized.
 */
const EVERYDAY = new Set(["history", "log", "outcome", "term", "unknown"]);

/**
 * A pattern for the HTML to skip: code, headings, tags and clickable elements.
 */
const NO_PROSE = /<(pre|code|a|summary|h\d)\b.*?<\/\1>|<[^>]*>/.source;

/** Turns the first use of each term into a button that shows its definition. */
export function withGlossary(html: string, glossary: Glossary): string {
  const words = [...glossary.keys()].join("|").replaceAll(" ", "\\s");
  const remaining = new Map(glossary);
  return html.replaceAll(
    new RegExp(`${NO_PROSE}|\\b(${words})(?:s|d|ments?)?\\b`, "gis"),
    (match, _tag, found: string | undefined, at: number) => {
      const word = found?.toLowerCase().replaceAll("\n", " ") ?? "";
      const meaning = remaining.get(word);
      if (meaning === undefined) return match;
      if (EVERYDAY.has(word) && !html.endsWith("<em>", at)) return match;
      remaining.delete(word);
      const id = `word-${word.replaceAll(" ", "-")}`;
      return `<button type="button" class="term" popovertarget="${id}">${match}</button>` +
        `<span popover id="${id}" role="definition"><b>${found}</b>: ${meaning}</span>`;
    },
  );
}
