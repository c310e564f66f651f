/** Lessons as the playground has them. */
import assert from "node:assert/strict";
import { lessons } from "../../../lessons/lessons.ts";
import { momentTold, partedAtTrials } from "../../../lab/run/lesson_text.ts";
import {
  lessonHtml,
  withCode,
  withMoments,
} from "../../../lab/site/lesson_html.ts";
import { catalog } from "../../../lab/site/lab_page.ts";
import { glossaryIn, withGlossary } from "../../../lab/site/glossary.ts";

Deno.test("lesson: moments are links into the run that was spoken of last, but not in code", () => {
  assert.equal(
    withMoments(
      '<p>At 1.50 s, <a href="#claim=2">here</a> from 4.31 to 6.48 s, within ' +
        "0.4 s.</p><pre>at 3.28 s</pre>",
    ),
    '<p>At <a href="#at=1.50&amp;claim=1">1.50</a> s, ' +
      '<a href="#claim=2">here</a> from <a href="#at=4.31&amp;claim=2">4.31</a> ' +
      'to <a href="#at=6.48&amp;claim=2">6.48</a> s, within 0.4 s.</p>' +
      "<pre>at 3.28 s</pre>",
  );
});

Deno.test("lesson: each step has its program and its page in the playground", () => {
  const { programs, pages } = catalog();
  for (const { steps } of lessons) {
    for (const { program, text } of steps) {
      assert.ok(programs[program], program);
      assert.match(pages[text], /^<p>/, text);
    }
  }
});

Deno.test("lesson: code keeps its indentation where a line is too long; commands are folded", () => {
  assert.equal(
    withCode(
      '<pre><code class="language-ts">a {\n  return b;\n}\n</code></pre>',
    ),
    '<pre class="program"><code><span class="line" style="--in:0">a {</span>' +
      '<span class="line" style="--in:2"><span class="word-is">return</span> b;</span>' +
      '<span class="line" style="--in:0">}</span></code></pre>',
  );
  assert.match(
    withCode('<pre><code class="language-console">$ ./run.sh 1\n</code></pre>'),
    /^<details><summary>.*<pre>/,
  );
});

Deno.test("lesson: a sentence before a folded command ends in itself", () => {
  assert.match(
    lessonHtml("# A\n\nIt fails:\n\n```console\n$ b\n```\n"),
    /^<p>It fails\.<\/p>\s*<details>/,
  );
  assert.match(lessonHtml("It is:\n\n```ts\nb;\n```\n"), /^<p>It is:<\/p>/);
});

Deno.test("lesson: what can be tried stands right below the program, else before the first command", () => {
  const program = '<pre class="program"><code>a</code></pre>';
  const command = "<details>b</details>";
  const parted = (before: string, after: string) =>
    assert.deepEqual(partedAtTrials(before + after), [before, after]);
  parted(`<pre>{}</pre>${program}`, `<p>c</p>${command}<h2>d</h2>${program}`);
  parted("<p>c</p>", `${command}<h2>d</h2>`);
  parted("<p>c</p>", "");
});

Deno.test("lesson: values are tokens, and no line ends between a number and its unit", () => {
  assert.equal(
    lessonHtml("n0 gets 32 at 6.48\ns, and gets 20 ms: `value 1 s`").trim(),
    '<p>n0 gets <span class="token">32</span> at ' +
      '<a href="#at=6.48&amp;claim=1">6.48</a>\u00a0s, and gets 20\u00a0ms: ' +
      "<code>value 1 s</code></p>",
  );
});

Deno.test("lesson: a word of the glossary is explained once, where prose first means it", () => {
  const glossary = glossaryIn(
    "| **node** | a program: see [more](a.md) |\n| **log** | a list |",
  );
  const html = withGlossary(
    '<code>node</code> <a href="node">node</a> Nodes log a node, a <em>log</em>',
    glossary,
  );
  assert.equal(
    html.replaceAll(/<span.*?>(.*?)<\/span>/g, " ($1)").replaceAll(
      /<.*?>/g,
      "",
    ),
    "node node Nodes (Node: a program) log a node, a log (log: a list)",
  );
});

const pageOf = (path: string): string =>
  lessonHtml(
    Deno.readTextFileSync(new URL(`../../../${path}`, import.meta.url)),
  );

Deno.test("lesson: the time of a cut leads into the run that has the cut", () => {
  for (const step of ["echo/3_ask_another", "unique_ids/4_ask_one"]) {
    const page = pageOf(`lessons/${step}.md`);
    assert.equal(momentTold(page, 0), undefined, step);
    assert.equal(Math.round(momentTold(page, 1) ?? NaN), 2875, step);
  }
});

Deno.test("lesson: no page describes lanes, since a ring stands beside it", () => {
  for (const { text } of lessons.flatMap(({ steps }) => steps)) {
    assert.doesNotMatch(
      pageOf(text),
      /\b(band|slanted|slope|zigzag|(n\d&#39;s|its|long)\slines?)\b/,
      text,
    );
  }
});
