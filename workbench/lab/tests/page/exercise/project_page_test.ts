/** Browser tests of downloading all answers from the static site. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import {
  downloadProject,
  rightAnswer,
  show,
  Site,
  testPage,
  until,
  write,
} from "@glomers/test-support/browser";
import { Learner, shell } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** An answer without a shebang line, a name or a call of `run`. */
const ECHO = `export default function (node) {
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
}`;

const UNFINISHED = "// n0 → n1\nconst log = ;";

const REQUESTS = [
  { type: "init", msg_id: 1, node_id: "n0", node_ids: ["n0"] },
  { type: "echo", msg_id: 2, echo: "hello" },
].map((body) => JSON.stringify({ src: "c0", dest: "n0", body })).join("\n");

/** Runs a shell command that must succeed, and returns its output. */
async function succeed(line: string, folder: string): Promise<string> {
  const { code, text } = await shell(line, folder);
  assert.equal(code, 0, text);
  return text;
}

testPage("project: the answers work outside the browser", async (t) => {
  await using site = new Site();
  await using shown = await show(site.address("#exercises"));
  const { page } = shown;
  const button = page.getByRole("button", { name: /^Download all/ });
  const showList = () =>
    page.getByRole("link", { name: "Exercises", exact: true }).first().click();
  const answer = async (stage: RegExp, code: string) => {
    await showList();
    await page.getByRole("link", { name: stage }).click();
    await write(page, code);
  };

  await page.evaluate(
    "localStorage.setItem('gossip-glomers.stage.6b.passedFlyIo', 'true')",
  );
  await page.reload();
  await answer(/^3a:/, rightAnswer);
  await answer(/^5a:/, UNFINISHED);
  await answer(/^1:/, ECHO);
  await page.getByRole("button", { name: "Check", exact: true }).click();
  await page.waitForSelector("[data-solved=true]");
  await showList();

  await t.step(
    "without the project's script, the answers are offered",
    async () => {
      const names: string[] = [];
      page.on("download", (file) => names.push(file.suggestedFilename()));
      await page.route(/project\.js/, (route) => route.abort(), { times: 1 });
      await button.click();
      await page.getByRole("button", { name: "Download only my answers" })
        .click();
      await until(() => Promise.resolve(names.length === 3), "all are saved");
      assert.deepEqual(names.sort(), ["broadcast.ts", "echo.ts", "kafka.ts"]);
    },
  );

  using project = await downloadProject(button);
  const { root } = project;

  await t.step("the other files and all modes are those of new", async () => {
    using learner = new Learner("typescript");
    const own = "-x echo.ts -x broadcast.ts -x kafka.ts -x glomers.json";
    // These files refer to an installation, which the browser does not have.
    const installed = "-x .github -x deno.json -x echo_test.ts";
    await succeed(`diff -r ${installed} ${own} . "${learner.root}"`, root);
    const { tasks: _, ...config } = JSON.parse(
      await succeed("cat deno.json", learner.root),
    );
    delete config.imports["glomers/testing"];
    assert.deepEqual(JSON.parse(await succeed("cat deno.json", root)), config);
    const executables = "find . -type f -perm -100 | sort";
    assert.equal(
      await succeed(executables, root),
      await succeed(executables, learner.root),
    );
  });

  await t.step("unfinished code and the progress are kept", async () => {
    assert.ok((await succeed("cat kafka.ts", root)).includes(UNFINISHED));
    const status = await succeed('"$GLOMERS" status', root);
    assert.match(status, /echo\.ts +passed/);
    assert.match(status, /6b .*passes fly\.io's test/);
    assert.match(await succeed('"$GLOMERS" task', root), /^Stage 6c/);
  });

  await t.step("an answer runs as a process from another folder", async () => {
    const line = `echo '${REQUESTS}' | my-glomers/echo.ts`;
    assert.match(await succeed(line, dirname(root)), /"echo_ok".*"hello"/);
  });

  await t.step({
    name: "the answers pass their stages",
    ...needs("slow"),
    async fn() {
      await succeed('"$GLOMERS" 1 --jobs 1', root);
      await succeed('"$GLOMERS" 3a --jobs 1', root);
    },
  });
}, needs("unzip", "slow"));
