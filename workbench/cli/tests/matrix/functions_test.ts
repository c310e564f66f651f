/** Checks that the functions of `glomers/testing` have the commands' runs. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { copyJson } from "@glomers/common";
import { fuzz, type SimulationError } from "@glomers/search/testing";
import { needs } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";
import { Installation } from "./installation.ts";

/** A set that sends each element once, and uses every kind of virtual global. */
const NODE = `import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { json, message } from "glomers";
const copy = message("copy", { element: json, at: json });
const elements = new Set();
export default function set(node) {
  node.on(copy, ({ element }) => void elements.add(element));
  node.serve("g-set", {
    async add({ element }) {
      elements.add(element);
      await sleep(randomInt(20) + 20 * Math.random());
      const at = [Date.now(), performance.now(), crypto.randomUUID()];
      for (const peer of node.peers) node.send(peer, copy({ element, at }));
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: [...elements] }),
  });
}`;

Deno.test(
  "matrix: the function and the command find, explain and save the same failure",
  needs("slow"),
  async () => {
    using folder = folderWith({ "node.ts": NODE });
    await using installation = new Installation();
    const { stdout } = await installation.shell(
      "glomers fuzz -w g-set --program node.ts --nemesis partition --seed test " +
        "--runs 100 --shrink-runs 500 --jobs 1 --save-failure --failures-dir command --json --no-report",
      folder.path,
    );
    const { savedAs, path } = JSON.parse(stdout);
    const failureWith = (name: string) =>
      fuzz(pathToFileURL(join(folder.path, "node.ts")), {
        workload: "g-set",
        nemesis: ["partition"],
        shrinkRuns: 500,
        saveFailure: true,
        failuresDir: join(folder.path, name),
      }).then(
        () => assert.fail("It passed."),
        ({ failure }: SimulationError) => failure,
      );
    const failure = await failureWith("function");
    const file = join(folder.path, savedAs);
    // The command labels its file after it has diagnosed the stored run.
    const read = (name: string) => ({
      ...JSON.parse(readFileSync(name, "utf8")),
      finding: "",
    });
    assert.deepEqual(read(failure.savedAs!), read(file));
    assert.deepEqual(copyJson(failure.path!.timeline), path.timeline);
    assert.equal((await failureWith("command")).savedAs, file);
  },
);
