import assert from "node:assert/strict";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { assertMentions } from "../../assertions/mentions.ts";
import type { Suite } from "../../runner/suite.ts";
import { folderWith } from "../../system/files.ts";
import { isAlive, lineIn, until } from "../../system/processes.ts";
import { needs } from "../../system/requirements.ts";
import { triedOf } from "../../tries.ts";

/** Starts a suite in another process. */
function start(suite: Partial<Suite>, jobs = 2): Deno.ChildProcess {
  const whole: Suite = { files: [], args: [], checks: [], ...suite };
  const script = `
    import { runSuite } from "${import.meta.resolve("../../runner/suite.ts")}";
    Deno.exit(await runSuite(${JSON.stringify(whole)}));`;
  return new Deno.Command(Deno.execPath(), {
    args: ["eval", "--quiet", ...LOCK_FLAGS, script],
    env: { NO_COLOR: "1", RUST_BACKTRACE: "1", DENO_JOBS: `${jobs}` },
    stdout: "piped",
    stderr: "piped",
  }).spawn();
}

/** Returns the exit code, the output, and the counts in the summary. */
async function resultOf(
  child: Deno.ChildProcess,
): Promise<{ code: number; text: string; counts?: number[] }> {
  const { code, stdout, stderr } = await child.output();
  const text = await new Blob([stderr, stdout]).text();
  const summary = /(\d+) passed.*\| (\d+) failed.*\| (\d+) ignored/;
  return { code, text, counts: summary.exec(text)?.slice(1).map(Number) };
}

const PASSING = `
  Deno.test("uneventful", (t) => t.step("uneventful step", () => {}));
  Deno.test.ignore("uneventful and slow", () => {});`;

for (const jobs of triedOf([2, 1])) {
  Deno.test(
    `suite: only failures are listed, each with its message and file (DENO_JOBS=${jobs})`,
    needs("slow"),
    async () => {
      using folder = folderWith({
        "a_test.ts": PASSING,
        "b_test.ts": `
        Deno.test("the sum", () => { throw new Error("got " + 41); });
        Deno.test("outer", (t) => t.step("inner", () => {
          throw new Error("got " + 43);
        }));`,
      });
      const files = ["a", "b"].map((name) => `${folder.path}/${name}_test.ts`);
      const { code, text, counts } = await resultOf(start({ files }, jobs));
      assert.deepEqual([code, counts], [1, [1, 2, 1]], text);
      assertMentions(text, "got 41", "got 43");
      assert.match(text, /^the sum => \S+b_test\.ts/m);
      assert.doesNotMatch(text, /uneventful|backtrace|TRIES/);
    },
  );
}

Deno.test(
  "suite: --reporter=pretty lists every test",
  needs("slow"),
  async () => {
    using folder = folderWith({ "a_test.ts": PASSING });
    const args = [folder.path, "--reporter=pretty"];
    const { code, text } = await resultOf(start({ args }));
    assert.equal(code, 0, text);
    assertMentions(text, "uneventful step");
  },
);

Deno.test(
  "suite: the unmet requirements of ignored tests are named",
  needs("slow"),
  async () => {
    using folder = folderWith({
      "a_test.ts": `
      Deno.env.delete("TRIES");
      Deno.env.delete("REQUIRE_TOOLS");
      Deno.env.set("PATH", "");
      const { needs } = await import("@glomers/test-support");
      Deno.test("a", needs("slow"), () => {});
      Deno.test("b", needs("zsh"), () => {});`,
    });
    const { code, text, counts } = await resultOf(
      start({ args: [folder.path] }),
    );
    assert.deepEqual([code, counts], [0, [0, 0, 2]], text);
    assertMentions(
      text,
      "TRIES=some ./run.sh test",
      "zsh",
      ".ci/install_tools",
    );
  },
);

const CRASHES = [
  ["an error while loading", 'throw new Error("got " + 41);', "got 41"],
  ["a missing import", 'import "./missing.ts";', "missing.ts"],
  ["an exit while loading", "Deno.exit(0);", "Deno.exit"],
  [
    "a killed process",
    'Deno.test("a", () => Deno.kill(Deno.pid, "SIGKILL"));',
    "SIGKILL",
  ],
] as const;

for (const [name, source, mention] of CRASHES) {
  Deno.test(`suite: ${name} is a failure`, needs("slow"), async () => {
    using folder = folderWith({ "a_test.ts": source });
    const files = [`${folder.path}/a_test.ts`];
    const { code, text } = await resultOf(start({ files }));
    assert.equal(code, 1, text);
    assertMentions(text, mention);
  });
}

/** A module that waits for a child, after it records both process IDs. */
const WAITING = `
  const child = new Deno.Command("sleep", { args: ["1000"] }).spawn();
  Deno.writeTextFileSync(
    import.meta.filename + ".pids",
    Deno.pid + " " + child.pid + "\\n",
  );
  await child.status;`;

const pidsOf = async (module: string): Promise<number[]> =>
  (await lineIn(`${module}.pids`)).split(" ").map(Number);

Deno.test(
  "suite: a failed type check leaves nothing running",
  needs("linux", "slow"),
  async () => {
    using folder = folderWith({
      // The child may be stopped first, which must not let the test pass.
      "a_test.ts": `Deno.test("waits", async () => {
        ${WAITING}
        await new Promise(() => setInterval(() => {}, 1000));
      });`,
      "gate.ts": WAITING,
      "wrong.ts": 'export const count: number = "one";',
    });
    const [test, gate] = [`${folder.path}/a_test.ts`, `${folder.path}/gate.ts`];
    const runner = start({
      files: [test],
      checks: [
        ["run", "--no-config", "--allow-all", gate],
        ["check", "--no-config", `${folder.path}/wrong.ts`],
      ],
    });
    const pids = await pidsOf(test);
    // The type check starts only now that the test is running.
    Deno.kill((await pidsOf(gate))[1]);
    const { code, text } = await resultOf(runner);
    assert.equal(code, 1, text);
    assertMentions(text, "TS2322");
    await until("the processes have ended", () => !pids.some(isAlive));
  },
);

Deno.test(
  "suite: Ctrl-C leaves nothing running, even if SIGTERM is ignored",
  needs("linux", "slow"),
  async () => {
    using folder = folderWith({
      "a_test.ts": `Deno.test("waits", async () => { ${WAITING} });`,
      "check.ts": `
      Deno.addSignalListener("SIGTERM", () => {});
      setInterval(() => {}, 1000);
      ${WAITING}`,
    });
    const [test, check] = [
      `${folder.path}/a_test.ts`,
      `${folder.path}/check.ts`,
    ];
    const runner = start({
      files: [test],
      checks: [["run", "--no-config", "--allow-all", check]],
    });
    const pids = [...await pidsOf(test), ...await pidsOf(check)];
    runner.kill("SIGINT");
    const { code, text } = await resultOf(runner);
    assert.equal(code, 130, text);
    await until("the processes have ended", () => !pids.some(isAlive));
  },
);

/** The ways in which a test can hang, by the name of the test. */
const HANGS = {
  waits: "await child.status;",
  loops: "while (true);",
  blocks: 'new Deno.Command("sleep", { args: ["1000"] }).outputSync();',
  prints: `
    Deno.addSignalListener("SIGINT", () => {});
    setInterval(() => console.log("again"), 500);
    await t.step("forever", () => child.status);`,
};

/** Returns a module whose test starts a detached child and then hangs. */
const hangingModule = (name: string, hang: string): string => `
  Deno.test("${name}", async (t) => {
    const child =
      new Deno.Command("sleep", { args: ["1000"], detached: true }).spawn();
    Deno.writeTextFileSync(
      import.meta.filename + ".pids",
      Deno.pid + " " + child.pid + "\\n",
    );
    ${hang}
  });`;

Deno.test(
  "suite: hanging tests fail by name, and their processes end",
  needs("linux", "slow"),
  async () => {
    const modules = Object.entries(HANGS)
      .map(([name, hang]) => [`${name}_test.ts`, hangingModule(name, hang)]);
    using folder = folderWith({
      "a_test.ts": PASSING,
      ...Object.fromEntries(modules),
    });
    const runner = start({ args: [folder.path], timeout: 15 }, 5);
    const { code, text } = await resultOf(runner);
    assert.equal(code, 1, text);
    for (const name of Object.keys(HANGS)) {
      assert.match(text, new RegExp(`^${name} => .*${name}_test`, "m"));
      const pids = await pidsOf(`${folder.path}/${name}_test.ts`);
      await until("the processes have ended", () => !pids.some(isAlive));
    }
  },
);

Deno.test(
  "suite: a module that hangs while loading is a failure",
  needs("slow"),
  async () => {
    using folder = folderWith({ "a_test.ts": "while (true);" });
    const runner = start({ args: [folder.path], timeout: 1 });
    const { code, text } = await resultOf(runner);
    assert.equal(code, 1, text);
    assertMentions(text, "deadline");
  },
);

Deno.test(
  "suite: the deadline applies to each test and not to their sum",
  needs("slow"),
  async () => {
    using folder = folderWith({
      "a_test.ts": `
        for (let i = 0; i < 18; i++) {
          Deno.test("nap " + i, () => new Promise((end) => setTimeout(end, 1000)));
        }`,
    });
    const runner = start({ args: [folder.path], timeout: 15 });
    const { code, text } = await resultOf(runner);
    assert.equal(code, 0, text);
  },
);
