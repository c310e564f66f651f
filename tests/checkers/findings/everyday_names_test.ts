import assert from "node:assert/strict";
import { everydayName } from "../../../checkers/findings/everyday_names.ts";
import { meanings } from "../../../checkers/kafka/words.ts";
import { disorders } from "../../../checkers/txn/single_objects.ts";
import { invisible } from "../../../checkers/txn/visibility.ts";
import { inferredAnomalies } from "../../../checkers/txn/register/weak_models.ts";

const checkers = new URL("../../../checkers/", import.meta.url);

/** What also follows `type: `, and is no anomaly. */
const others = new Set(["ok", "fail", "info", "invoke"]);

/** Anomalies that the sources of checkers name, and no causes. */
function* namedIn(folder: URL): Iterable<string> {
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    if (isDirectory) {
      const isJudge = !["formats", "models", "normalize"].includes(name);
      if (isJudge) yield* namedIn(new URL(`${name}/`, folder));
      continue;
    }
    const text = Deno.readTextFileSync(new URL(name, folder))
      .replaceAll(/^ \*.*$|\btype: "[\w-]+",\s*text:/gm, "");
    const places = [
      /\badd\(\s*"([\w-]+)"/g,
      /\.add\(\w+ \? "([\w-]+)" : "([\w-]+)"/g,
      /(?:storiesOf|Story)\(\s*(?:history,\s*)?"([\w-]+)"/g,
      /\banomaly(?:: |Of\(\s*)"([\w-]+)"/g,
      /\["([\w-]+)", (?:\(\) =>|`)/g,
      /\btype(?:: | = (?:\w+\s*\? )?)"([\w-]+)"(?:\s*: "([\w-]+)")?/g,
    ];
    const isStory = /^(story|storytelling)\.ts$/.test(name);
    for (const place of isStory ? [] : places) {
      for (const [, ...found] of text.matchAll(place)) {
        yield* found.filter((it) => it !== undefined && !others.has(it));
      }
    }
  }
}

Deno.test("names: whatever checkers find has an everyday name and a meaning", () => {
  const cycles = [
    "G0",
    "G1c",
    "G-single-item",
    "G-nonadjacent-item",
    "G2-item",
  ];
  const orders = ["", "-process", "-realtime", "-key-realtime"];
  const types = new Set([
    ...namedIn(checkers),
    ...Object.keys({ ...meanings, ...disorders, ...invisible }),
    ...inferredAnomalies,
    ...cycles.flatMap((type) => orders.map((order) => type + order)),
  ]);
  for (const type of ["lost", "wrong-total", "old-version", "wrong-read"]) {
    assert.ok(types.has(type), `the sources name ${type}`);
  }
  const without = [...types].filter((type) => everydayName(type) === undefined);
  assert.deepEqual(without, []);
});

Deno.test("names: an anomaly that nobody knows has none", () => {
  assert.equal(everydayName("toString"), undefined);
  assert.equal(everydayName("G9-realtime"), undefined);
});
