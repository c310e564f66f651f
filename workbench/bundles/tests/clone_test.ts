/** Damages and edits a copy of the project, and checks a history with it. */
import assert from "node:assert/strict";
import { folderWith, shell } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const HISTORY = `process,type,f,value
0,invoke,write,1
0,ok,write,1
0,invoke,read,
0,ok,read,2
`;

/** Copies the project, and waits until its files are old enough to cache. */
const COPY = `
  mkdir clone
  clone=$PWD/clone
  cd "$(dirname "$GLOMERS")"
  cp -R run.sh *.ts *.json deno.lock checkers dev exercises lessons lib \\
    workbench "$clone"
  sleep 3`;

/**
 * Commands that change the copy or its cache, in the order in which they run.
 */
const changes: Readonly<Record<string, string>> = {
  "the first start": ":",
  "the bundles are emptied":
    'for file in $(find .deno -name "*.js"); do : >"$file"; done',
  "a dangling link is added": "ln -s missing checkers/dangling.ts",
  "the clone's cache becomes unusable": "rm -r .deno; : >.deno",
  "a module of the library is edited":
    `echo 'console.debug("EDITED");' >>lib/protocol/json.ts`,
};

Deno.test(
  "the cache never changes the result of check",
  needs("slow"),
  async (test) => {
    using folder = folderWith({ "history.csv": HISTORY });
    assert.deepEqual(await shell(COPY, folder.path), { code: 0, text: "" });
    for (const [name, change] of Object.entries(changes)) {
      await test.step(`the report is complete after ${name}`, async () => {
        const { code, text } = await shell(
          `rm -rf store; (cd clone; ${change})
        export XDG_CACHE_HOME="$PWD/cache"
        clone/run.sh check history.csv --model register`,
          folder.path,
        );
        assert.equal(code, 1, text);
        const report = Deno.readTextFileSync(
          `${folder.path}/store/latest/report.html`,
        );
        assert.ok(report.includes("Packages in this file"), text);
        assert.equal(report.includes("EDITED"), change.includes("EDITED"));
      });
    }
  },
);

Deno.test(
  "simulate works from source with an empty package cache",
  needs("slow"),
  async () => {
    using folder = folderWith({});
    const { code, text } = await shell(
      `project=$(dirname "$GLOMERS")
    export DENO_DIR="$PWD/cache" GLOMERS_NO_BUNDLE=1
    "$project/run.sh" simulate -w echo --program "$project/echo.ts" \\
      --seeds 1 &&
    ls cache/npm/*`,
      folder.path,
    );
    assert.equal(code, 0, text);
    assert.match(text, /^acorn$/m);
    // The sandbox cannot download the compiler when a program needs it.
    assert.match(text, /^typescript$/m);
    assert.doesNotMatch(text, /^playwright-core$/m);
  },
);
