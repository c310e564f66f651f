/** Tests the loading of users' modules and the errors for unusable modules. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { RunError } from "@glomers/common";
import { latencies } from "../latencies/by_name.ts";
import { faultCycles, nemeses } from "../nemeses/by_name.ts";
import { type Victim } from "../nemeses/nemesis.ts";
import { Random } from "@glomers/common/random";
import { type ExportRequirements } from "../base/user_file.ts";
import { loadChoice, loadUserModule } from "../base/user_module.ts";
import { loadWorkload } from "../workloads/load.ts";
import { assertMentions, loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const wanted: ExportRequirements<string> = {
  flag: "word",
  kind: "word",
  example: "`export default 'a'`",
  is: (value): value is string => typeof value === "string" && value !== "",
  lacks: (value) => value === "" ? "letters" : undefined,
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

Deno.test("user module: a valid default export is returned", () =>
  withFile("export default 'yes';", async (path) => {
    assert.equal(await loadUserModule(path, wanted), "yes");
  }));

Deno.test("user module: an unknown package is named, without advice to install it", () =>
  withFile("import 'no-such-package';", async (path) => {
    await assert.rejects(loadUserModule(path, wanted), ({ message }: Error) => {
      assert.match(message, /no-such-package/);
      assert.doesNotMatch(message, /deno add/);
      return true;
    });
  }));

Deno.test("user module: an import that blocks at the top level times out", (t) => {
  const { promise, resolve } = Promise.withResolvers<void>();
  // On a busy machine, the module may start only after the timeout.
  Object.assign(globalThis, { awaitedAtTopLevel: promise });
  return withFile("await awaitedAtTopLevel;", async (path) => {
    const message = await refused(t, loadUserModule(path, wanted, 100));
    assertMentions(message, path, 0.1);
    resolve(); // Otherwise Deno reports the pending await at exit.
  });
});

for (
  const [problem, text, fact] of [
    ["throws", "throw new Error('no, thanks')", "no, thanks"],
    ["has a syntax error", "export default (", "mine.ts"],
    ["exports nothing", "", "--word"],
    ["has an incomplete export", "export default '';", "letters"],
  ] as const
) {
  Deno.test(`user module: a module that ${problem} is rejected with an explanation`, (t) =>
    withFile(text, async (path) => {
      assertMentions(await refused(t, loadUserModule(path, wanted)), fact);
    }));
}

Deno.test("user module: a missing file is rejected", async (t) => {
  const path = "/no/such/file.ts";
  assertMentions(
    await refused(t, loadUserModule(path, wanted)),
    "--word",
    path,
  );
});

Deno.test("user module: the error for an incomplete workload names the missing part", (t) =>
  withFile(
    'export default { name: "x", clients: "", checked: "", rpcs: [] };',
    async (path) => {
      assertMentions(await refused(t, loadWorkload(path)), "`create`");
    },
  ));

Deno.test("user module: a latency distribution that is not a function is rejected", (t) =>
  withFile(
    "export default 3;",
    async (path) => {
      assertMentions(
        await refused(t, loadChoice(latencies, path)),
        "--latency-dist",
      );
    },
  ));

Deno.test("user module: a nemesis without an end method is rejected", (t) =>
  withFile("export default () => ({ begin() {} });", async (path) => {
    await loadChoice(nemeses, path);
    const emptyCluster: Victim = {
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
    await wording.throws(
      t,
      () => faultCycles([path], () => emptyCluster, new Random("")),
    );
  }));
