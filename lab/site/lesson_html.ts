/**
 * A lesson's page as the lab shows it: beside a cluster, in a narrow column, and
 * for who has no command line at hand.
 *
 * @module
 */
import { marked } from "marked";
import { unbroken } from "../../viewer/ui/number_format.ts";

/** @param text Markdown */
export function lessonHtml(text: string): string {
  const html = marked.parse(text, { async: false })
    // It stands above, with the way through the lesson.
    .replace(/^<h1>.*?<\/h1>\s*/s, "")
    // What it leads to, a command, is folded away.
    .replaceAll(/:(?=<\/p>\s*<pre><code class="language-console">)/g, ".");

  return withMoments(withCode(withValues(withoutFiles(html))));
}

/** Numbers that are called a value, or that a node gets, says, reads or writes. */
const VALUES =
  /(?<=\b(?:[Vv]alue|message|gets|says|reads|writes|way\sof)\s)\d+(?:(?:,|,\sthen|\sand)\s\d+)*\b(?![.,]\d|\s(?:m?s|%|times|messages|values)\b)/g;

/** Outside code, values are tokens, and numbers stay with their units. */
const withValues = (html: string): string =>
  html.split(/(<code.*?<\/code>|<[^>]*>)/s).map((part) =>
    part.startsWith("<") ? part : unbroken(part).replaceAll(
      VALUES,
      (values) => values.replaceAll(/\d+/g, '<span class="token">$&</span>'),
    )
  ).join("");

/** Without links to what is in the project's folder only. */
const withoutFiles = (html: string): string =>
  html.replaceAll(
    /<a href="(?:\.\.\/)+([\w/]+\.md)[^"]*">(.*?)<\/a>/gs,
    (link, path: string, words: string) =>
      /^\w+\/\d/.test(path) ? link : `${words} (<code>${path}</code>)`,
  );

/**
 * Each line of code an element, so that what is too long goes on below, further
 * in; commands are folded away: what they run is to be seen beside the text.
 */
export const withCode = (html: string): string =>
  html.replaceAll(
    /<pre><code(?: class="language-(\w+)")?>(.*?)\n?<\/code><\/pre>/gs,
    (_, language: string | undefined, code: string) => {
      const lines = code.split("\n").map((line) => {
        const words = line.trimStart();
        const indent = line.length - words.length;
        const coloured = language === "console" ? words : inColour(words);
        return `<span class="line" style="--in:${indent}">${coloured}</span>`;
      });
      const kind = language === "ts" ? ' class="program"' : "";
      const block = `<pre${kind}><code>${lines.join("")}</code></pre>`;
      return language === "console"
        ? `<details><summary>The same on the command line</summary>${block}</details>`
        : block;
    },
  );

const TOKENS =
  /(&quot;.*?&quot;)|(\/\/.*$|\/\*\*.*$)|\b(async|await|const|else|export|for|function|if|import|let|new|of|return|while)\b/g;

/** Words of the language, texts and comments are told apart. */
const inColour = (line: string): string =>
  line.replaceAll(
    TOKENS,
    (all, text?: string, comment?: string) =>
      `<span class="${
        text ? "text-is" : comment ? "comment" : "word-is"
      }">${all}</span>`,
  );

/**
 * A lesson whose moments, such as 3.28 s, are links: each into the run of the
 * claim that the text has spoken of before.
 */
export function withMoments(html: string): string {
  let claim = 1;
  // What is code, a link or a tag stays as it is.
  const parts = html.split(
    /(<pre.*?<\/pre>|<code>.*?<\/code>|<a .*?<\/a>|<[^>]*>)/s,
  );
  return parts.map((part) => {
    const [, named] = /^<a href="#claim=(\d+)"/.exec(part) ?? [];
    if (named !== undefined) claim = Number(named);
    if (part.startsWith("<")) return part;
    return part.replaceAll(
      /\b(\d+\.\d{2,3})(?=\s(?:s\b|to\s\d+\.\d{2}))/g,
      (_, moment: string) =>
        `<a href="#at=${moment}&amp;claim=${claim}">${moment}</a>`,
    );
  }).join("");
}
