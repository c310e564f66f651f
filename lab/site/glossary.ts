/**
 * The words of docs/glossary.md, explained where a lesson uses them.
 *
 * @module
 */
import { marked } from "marked";

/** What words mean, as HTML; the words are in lower case. */
export type Glossary = ReadonlyMap<string, string>;

/** @param text Markdown, with a table whose rows begin with a bold word */
export function glossaryIn(text: string): Glossary {
  const rows = text.matchAll(/^\| \*\*([\w -]+)\*\* *\| (.*?) *\|$/gm);
  return new Map(rows.map(([, word, meaning]) => [
    word.toLowerCase(),
    // The pages that it points to are not in the lab.
    marked.parseInline(meaning.replace(/: [^:]*\]\(.*\)$/, ""), {
      async: false,
    }).replaceAll(/<\/?a\b[^>]*>/g, ""),
  ]));
}

/** Lessons also use these in their everyday sense: only stressed are they terms. */
const EVERYDAY = new Set(["history", "log", "outcome", "unknown"]);

/** What is code, a heading, a tag, or can be clicked already. */
const NO_PROSE = /<(pre|code|a|summary|h\d)\b.*?<\/\1>|<[^>]*>/.source;

/** Where a page first uses a word of the glossary, a click tells what it means. */
export function withGlossary(html: string, glossary: Glossary): string {
  const words = [...glossary.keys()].join("|").replaceAll(" ", "\\s");
  const left = new Map(glossary);
  return html.replaceAll(
    new RegExp(`${NO_PROSE}|\\b(${words})(?:s|d|ments?)?\\b`, "gis"),
    (all, _tag, found: string | undefined, at: number) => {
      const word = found?.toLowerCase().replaceAll("\n", " ") ?? "";
      const meaning = left.get(word);
      if (meaning === undefined) return all;
      if (EVERYDAY.has(word) && !html.endsWith("<em>", at)) return all;
      left.delete(word);
      const id = `word-${word.replaceAll(" ", "-")}`;
      return `<button type="button" class="term" popovertarget="${id}">${all}</button>` +
        `<span popover id="${id}" role="definition"><b>${found}</b>: ${meaning}</span>`;
    },
  );
}
