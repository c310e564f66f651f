/** Tests that the search of a file is isolated from the test, and can be stopped. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { needs } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";
import { fuzz, simulate } from "../../api/testing.ts";
import { echoWith, errorOf, programFile } from "./programs.ts";

const SLOW = needs("slow");
const ECHO = { workload: "echo", nodeCount: 1, timeLimit: 1 } as const;

/** Returns the source of an echo node that runs a statement for each request. */
const echoSource = (statement: string, imports = ""): string =>
  `${imports}
  export default (node) => node.serve("echo", {
    async echo({ echo }) {
      ${statement}
      return { type: "echo_ok", echo };
    },
  });`;

Deno.test(
  "thread: a package that the test has imported is fresh in each search",
  SLOW,
  async () => {
    using folder = folderWith({
      "node.js": echoSource(
        "node.log(`${now()} ${id} ${state.count++}`);",
        'import { id, now, state } from "./node_modules/kept/index.mjs";',
      ),
    });
    const kept = join(folder.path, "node_modules/kept");
    Deno.mkdirSync(kept, { recursive: true });
    Deno.writeTextFileSync(
      join(kept, "index.mjs"),
      "export const now = Date.now, id = Math.random(), state = { count: 0 };",
    );
    const url = pathToFileURL(join(folder.path, "node.js"));
    const { error } = console;
    async function firstLine(): Promise<string> {
      const lines: string[] = [];
      console.error = (line) => lines.push(line);
      await simulate(url, { ...ECHO, logStderr: true })
        .finally(() => console.error = error);
      return lines[0];
    }
    const before = await firstLine();
    (await import(pathToFileURL(join(kept, "index.mjs")).href)).state.count = 7;
    assert.equal(await firstLine(), before);
    assert.match(before, /^n0: 17040\d+ 0\.\d+ 0$/);
  },
);

Deno.test(
  "thread: a file has the result of its function, which says what it shares",
  SLOW,
  async () => {
    using file = programFile(echoSource(""));
    const [ofFile, ofFunction] = await Promise.all([
      simulate(file.url, ECHO),
      simulate(echoWith(() => {}), ECHO),
    ]);
    assert.deepEqual({ ...ofFunction, notes: [] }, ofFile);
    assert.match(ofFunction.notes.join(), /the program is a function/);
  },
);

Deno.test(
  "thread: a stuck node is named with its run and its loop",
  SLOW,
  async () => {
    using file = programFile(echoSource("for (;;);"));
    const { message } = await errorOf(
      fuzz(file.url, { ...ECHO, seedTimeout: 2 }),
    );
    assert.match(message, /seed test\/1 .* n0 .* node\.ts:4/);
  },
);

Deno.test(
  "thread: a signal ends a search, even in an endless loop",
  SLOW,
  async () => {
    using file = programFile(echoSource("node.log('looping'); for (;;);"));
    const controller = new AbortController();
    const reason = new Error("the runner gave up");
    const { error } = console;
    console.error = () => controller.abort(reason);
    const options = { ...ECHO, logStderr: true, signal: controller.signal };
    await assert.rejects(simulate(file.url, options), reason)
      .finally(() => console.error = error);
    await assert.rejects(simulate(echoWith(() => {}), options), reason);
  },
);

Deno.test("thread: a real file access is refused by name", SLOW, async () => {
  for (
    const call of [
      "await fs.promises.readFile",
      "fs.readFileSync",
      "await Deno.readTextFile",
    ]
  ) {
    using file = programFile(
      echoSource(`${call}("settings.json");`, 'import fs from "node:fs";'),
    );
    await assert.rejects(
      simulate(file.url, ECHO),
      /does not provide: read\w+\("settings\.json"\).*node\.ts:4/,
    );
  }
});

Deno.test(
  "thread: an outdated saved failure extends the search",
  SLOW,
  async () => {
    const source = (resends: boolean): string =>
      `import { json, message } from "glomers";
    const all = message("all", { elements: json });
    export default (node) => {
      const seen = new Set();
      const send = () => node.peers.forEach((peer) => node.send(peer, all({ elements: [...seen] })));
      node.on(all, ({ elements }) => elements.forEach((each) => seen.add(each)));
      ${resends ? "node.every(500, send);" : ""}
      node.serve("g-set", {
        add: ({ element }) => (seen.add(element), ${resends} || send(), { type: "add_ok" }),
        read: () => ({ type: "read_ok", value: [...seen] }),
      });
    };`;
    using folder = folderWith({
      "bug.js": source(false),
      "fix.js": source(true),
    });
    const urlOf = (name: string) => pathToFileURL(join(folder.path, name));
    const options = {
      workload: "g-set",
      pLoss: 0.1,
      nodeCount: 2,
      timeLimit: 2,
      rate: 5,
      failuresDir: join(folder.path, "failures"),
    } as const;
    await errorOf(fuzz(urlOf("bug.js"), { ...options, saveFailure: true }));
    const { runs, savedFailures: [saved] } = await fuzz(urlOf("fix.js"), {
      ...options,
      runs: 5,
    });
    assert.deepEqual([saved.isOutdated, runs], [true, saved.runs]);
  },
);

Deno.test(
  "thread: an error keeps its stack and its cause",
  SLOW,
  async () => {
    using file = programFile(echoSource(""));
    using folder = folderWith({
      "workload.js": `export default {
        name: "broken", rpcs: [], clients: "", checked: "",
        create() { throw new Error("outer", { cause: new RangeError("inner") }); },
      };`,
    });
    const workload = pathToFileURL(join(folder.path, "workload.js"));
    await assert.rejects(simulate(file.url, { workload }), (error: Error) => {
      const chain = inspect(error, { depth: 5 });
      assert.match(chain, /workload\.js:3[^]*RangeError.*inner/);
      return true;
    });
  },
);

Deno.test(
  "thread: a write to stdout is output",
  SLOW,
  async () => {
    const imports = 'import process from "node:process";';
    using noisy = programFile(
      echoSource('process.stdout.write("text\\n");', imports),
    );
    await assert.rejects(
      simulate(noisy.url, { ...ECHO, shrinkRuns: 0 }),
      /stdout/,
    );
  },
);
