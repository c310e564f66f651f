/** Every module that the docs of a release told users to import still loads. */
import assert from "node:assert/strict";

/** Each documented path, with one of the values that it exports. */
const documented: Readonly<Record<string, string>> = {
  "lib/maelstrom.ts": "run",
  "checkers/mod.ts": "check",
  "workbench/check/mod.ts": "check",
  "workbench/testing.ts": "TestCluster",
  "workbench/workloads/own.ts": "checkRwRegister",
};

for (const [path, name] of Object.entries(documented)) {
  Deno.test(`released: ${path} exports ${name}`, async () => {
    const module: Record<string, unknown> = await import(`../../../${path}`);
    assert.equal(typeof module[name], "function");
  });
}

/** The docs name only types from these modules. */
const documentedTypes: Readonly<Record<string, string>> = {
  "checkers/linearizability/model.ts": "Model",
  "workbench/cluster/latencies/latency.ts": "LatencyDistribution",
  "workbench/cluster/nemeses/nemesis.ts": "Nemesis",
};

for (const [path, name] of Object.entries(documentedTypes)) {
  Deno.test(`released: ${path} exports the type ${name}`, async () => {
    const url = new URL(`../../../${path}`, import.meta.url);
    await import(url.href);
    assert.match(
      Deno.readTextFileSync(url),
      new RegExp(`^export (type|interface) ${name}\\b`, "m"),
    );
  });
}
