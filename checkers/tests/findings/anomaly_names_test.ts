import assert from "node:assert/strict";
import { anomalyName } from "../../findings/finding_kinds.ts";
import { meanings } from "../../checks/kafka/words.ts";
import { singleObjectAnomalies } from "../../checks/txn/single_objects.ts";
import { visibilityAnomalies } from "../../checks/txn/visibility.ts";
import { inferredAnomalies } from "../../checks/txn/register/weak_models.ts";

const checkers = new URL("../../../checkers/", import.meta.url);

/** Values of `type` fields that are not anomalies. */
const others = new Set(["ok", "fail", "info", "invoke", "disjunction"]);

/**
 * Yields the types of anomaly, but not of cause, in the checkers' source code.
 */
function* namedIn(folder: URL): Iterable<string> {
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    if (isDirectory) {
      const hasCheckers = ![
        "formats",
        "models",
        "normalize",
        "pipeline",
        "tests",
      ].includes(
        name,
      );
      if (hasCheckers) yield* namedIn(new URL(`${name}/`, folder));
      continue;
    }
    const text = Deno.readTextFileSync(new URL(name, folder))
      .replaceAll(/^ \*.*$|\btype: "[\w-]+",\s*text:/gm, "");
    const places = [
      /\badd\(\s*"([\w-]+)"/g,
      /\.add\(\w+ \? "([\w-]+)" : "([\w-]+)"/g,
      /(?:draftsOf|draftOf|describedDraft)\(\s*(?:history,\s*)?"([\w-]+)"/g,
      /\banomaly(?:: |Of\(\s*)"([\w-]+)"/g,
      /\[\s*"([\w-]+)",\s+(?:\(\) =>|`)/g,
      /\btype(?:: | = (?:\w+\s*\? )?)"([\w-]+)"(?:\s*: "([\w-]+)")?/g,
    ];
    for (const place of places) {
      for (const [, ...found] of text.matchAll(place)) {
        yield* found.filter((type) => type !== undefined && !others.has(type));
      }
    }
  }
}

Deno.test("names: every type of anomaly has a name and a definition", () => {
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
    ...Object.keys({
      ...meanings,
      ...singleObjectAnomalies,
      ...visibilityAnomalies,
    }),
    ...inferredAnomalies,
    ...cycles.flatMap((type) => orders.map((order) => type + order)),
  ]);
  for (const type of ["lost", "wrong-total", "old-version", "wrong-read"]) {
    assert.ok(types.has(type), `the sources name ${type}`);
  }
  const without = [...types].filter((type) => anomalyName(type) === undefined);
  assert.deepEqual(without, []);
});

Deno.test("names: an unknown type has no name", () => {
  assert.equal(anomalyName("toString"), undefined);
  assert.equal(anomalyName("G9-realtime"), undefined);
});
