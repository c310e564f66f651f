/**
 * Assembles a self-contained page, which makes no network requests.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { bundle, type BundleEntry, escapeInlineScript } from "@glomers/bundles";
import { INSTALLATION } from "@glomers/bundles/installation";

interface PageParts {
  readonly title: string;
  /** The kind of data, which is also the ID of the element that holds it. */
  readonly subject: "run" | "sweep";
  /** The data, which must not contain `<`. */
  readonly data: string;
  readonly entry: BundleEntry;
  /** The paths of the style sheets, from the repository's root. */
  readonly styleSheets: readonly string[];
  /** The advice for a damaged file, as HTML. */
  readonly remedy: string;
}

/**
 * Returns the HTML. The fallback text comes before the code and the data, so
 * that a truncated file still shows an explanation.
 *
 * @throws {RunError} if bundling fails
 */
export function htmlPage(
  { title, subject, data, entry, styleSheets, remedy }: PageParts,
): string {
  const style = styleSheets.map((path) =>
    readFileSync(INSTALLATION + path, "utf8")
  ).join("");
  const script = escapeInlineScript(bundle(entry));
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>${escape(title)}</title>
<style>${LOADING}</style>
</head>
<body>
<div id="page">
<div class="loading">
<p>Loading the ${subject} …</p>
<p class="late">If this message does not disappear, the file is damaged or incomplete.
${remedy}</p>
</div>
</div>
<noscript>This report requires JavaScript. Enable it and reload the page.</noscript>
<style>${style}</style>
<script type="module">${script}</script>
<script type="text/plain" id="${subject}">${data}</script>
</body>
</html>
`;
}

/** The style of the loading message. Its second paragraph appears after 4 s. */
const LOADING = ".loading{margin:2em;font:15px system-ui,sans-serif}" +
  "@media(prefers-color-scheme:dark){html{background:#181e1c;color:#e8eeeb}}" +
  ".late{animation:late 0s 4s both}@keyframes late{from{visibility:hidden}}";

const escape = (text: string) =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
