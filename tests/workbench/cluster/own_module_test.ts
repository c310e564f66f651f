/** Modules of the user's own: what is wrong with one is told. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { RunError } from "../../../workbench/cluster/nodes/node_host.ts";
import { latencies } from "../../../workbench/cluster/latencies/by_name.ts";
import {
  faultCycles,
  nemeses,
} from "../../../workbench/cluster/nemeses/by_name.ts";
import { type Victim } from "../../../workbench/cluster/nemeses/nemesis.ts";
import { Random } from "../../../workbench/cluster/clock/random.ts";
import { type Wanted } from "../../../workbench/cluster/own_file.ts";
import {
  loadChoice,
  loadOwnModule,
} from "../../../workbench/cluster/own_module.ts";
import { loadWorkload } from "../../../workbench/workloads/load.ts";
import { assertMentions } from "../../support/mentions.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const wanted: Wanted<string> = {
  flag: "word",
  kind: "word",
  example: "`export default 'a'`",
  is: (it): it is string => typeof it === "string" && it !== "",
  lacks: (it) => it === "" ? "letters" : undefined,
};

async function withFile(
  text: string,
  test: (path: string) => Promise<void>,
): Promise<void> {
  const folder = await Deno.makeTempDir();
  const path = join(folder, "mine.ts");
  try {
    await Deno.writeTextFile(path, text);
    await test(path);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const refused = (t: Deno.TestContext, load: Promise<unknown>) =>
  wording.rejects(t, load, RunError);

Deno.test("own module: its default export is what was wanted", () =>
  withFile("export default 'yes';", async (path) => {
    assert.equal(await loadOwnModule(path, wanted), "yes");
  }));

Deno.test("own module: one that waits at its top level is given up", (t) => {
  const { promise, resolve } = Promise.withResolvers<void>();
  // On a busy machine the module may begin after it was given up.
  Object.assign(globalThis, { awaitedAtTopLevel: promise });
  return withFile("await awaitedAtTopLevel;", async (path) => {
    const message = await refused(t, loadOwnModule(path, wanted, 100));
    assertMentions(message, path, 0.1);
    resolve(); // or Deno would find it at the end
  });
});

for (
  const [what, text, fact] of [
    ["throws", "throw new Error('no, thanks')", "no, thanks"],
    ["has an error of syntax", "export default (", "mine.ts"],
    ["exports nothing", "", "--word"],
    ["lacks something", "export default '';", "letters"],
  ] as const
) {
  Deno.test(`own module: one that ${what} is refused with a sentence`, (t) =>
    withFile(text, async (path) => {
      assertMentions(await refused(t, loadOwnModule(path, wanted)), fact);
    }));
}

Deno.test("own module: there is none", async (t) => {
  const path = "/no/such/file.ts";
  assertMentions(await refused(t, loadOwnModule(path, wanted)), "--word", path);
});

Deno.test("own module: a workload without one of its parts is told which", (t) =>
  withFile(
    'export default { name: "x", clients: "", checked: "", rpcs: [] };',
    async (path) => {
      assertMentions(await refused(t, loadWorkload(path)), "`create`");
    },
  ));

Deno.test("own module: a latency that is no function is refused", (t) =>
  withFile(
    "export default 3;",
    async (path) => {
      assertMentions(
        await refused(t, loadChoice(latencies, path)),
        "--latency-dist",
      );
    },
  ));

Deno.test("own module: a nemesis that makes no fault with an end is refused", (t) =>
  withFile("export default () => ({ begin() {} });", async (path) => {
    await loadChoice(nemeses, path);
    const nobody: Victim = {
      nodeIds: [],
      partition() {},
      kill() {},
      start() {},
      pause() {},
      resume() {},
      disturb: () => () => {},
      ask() {},
      after() {},
    };
    wording.throws(t, () => faultCycles([path], nobody, new Random("")));
  }));
