import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const read = (path: string) =>
  readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");
const css = ["style.css", "stage.css"]
  .map((name) => read(`workbench/viewer/report/${name}`)).join("");

/** The style sheet's colors in the light and dark themes. */
const colors = new Map(
  [...css.matchAll(/--([\w-]+): light-dark\((#\w{6}), (#\w{6})\)/g)]
    .map(([, name, ...both]) => [name, both] as const),
);

/** Returns the relative luminance as WCAG 2 defines it. */
function luminance(color: string): number {
  const [r, g, b] = [1, 3, 5].map((at) => {
    const share = parseInt(color.slice(at, at + 2), 16) / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
}

function contrast(a: string, b: string): number {
  const [low, high] = [luminance(a), luminance(b)].toSorted((a, b) => a - b);
  return (high + 0.05) / (low + 0.05);
}

/** The text colors and the background colors. */
const textColors = [
  "foreground",
  "soft",
  "link",
  "good",
  "bad",
  "manual",
  "amber",
];
const backgrounds = ["page", "stage", "good-stage", "bad-stage"];

for (const [scheme, name] of ["light", "dark"].entries()) {
  const resolve = (color: string) => {
    const found = colors.get(color)?.[scheme];
    assert.ok(found, `--${color} needs a light and a dark value`);
    return found;
  };
  Deno.test(`style, ${name}: text has enough contrast on every background`, () => {
    const pairs = [
      ...textColors.flatMap((word) =>
        backgrounds.map((background) => [word, background] as const)
      ),
      // Tokens and click hints.
      ["on-value", "value"] as const,
      ["page", "manual"] as const,
      // Pressed buttons.
      ["page", "link"] as const,
    ];
    const low = pairs.map(([word, ground]) => ({
      pair: `${word} on ${ground}`,
      ratio: contrast(resolve(word), resolve(ground)),
    })).filter(({ ratio }) => ratio < 4.5);
    assert.deepEqual(low, []);
  });
}

Deno.test("style: color literals appear only in the first rule", () => {
  const end = css.indexOf("}");
  const others = css.slice(end).match(/#[0-9a-f]{3,8}\b(?=[^{}]*;)/gi) ?? [];
  assert.deepEqual(others, []);
});

Deno.test("style: font sizes come only from variables", () => {
  const sizes = [...css.matchAll(/font(?:-size)?:\s*([^;]+);/g)]
    .map(([, value]) => value)
    .filter((value) => /\d(px|rem|pt|%)/.test(value));
  assert.deepEqual(sizes, []);
});

Deno.test("style: the lab's global classes do not collide with the report's classes", () => {
  const classes = read("workbench/lab/page/lab.css").matchAll(
    /^\.([\w-]+)(?: \{|,)/gm,
  )
    .map(([, name]) => name);
  // Both style sheets use `soft` for secondary text.
  const shared = new Set(classes).difference(new Set(["soft"])).values()
    .filter((name) => new RegExp(`\\.${name}(?![\\w-])`).test(css));
  assert.deepEqual([...shared], []);
});
