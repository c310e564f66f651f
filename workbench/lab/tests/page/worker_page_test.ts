/** Browser tests of the worker's guard and error reporting. */
import assert from "node:assert/strict";
import { type Page } from "playwright-core";
import {
  type ErrorReport,
  type JobResult,
  type ProgramSource,
} from "../../run/protocol.ts";
import { parseRun } from "@glomers/cluster/options";
import { perform, testRun } from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

/** The test steps, which share one page. Each job gets its own worker. */
const steps: (readonly [name: string, act: (page: Page) => Promise<void>])[] =
  [];
const test = (name: string, act: (page: Page) => Promise<void>) =>
  steps.push([name, act]);

const flags = "-w echo --node-count 1 --time-limit 1 --seed worker";

/** Runs a program whose main module is the first of `files`. */
async function run(page: Page, files: ProgramSource["files"]) {
  const [main] = Object.keys(files);
  return await perform(page, {
    run: parseRun([...flags.split(" "), "--program", main]),
    source: { main, files },
  });
}

async function done(page: Page, text: string): Promise<JobResult> {
  const answer = await run(page, { "mine/x.ts": text });
  assert.ok(answer.kind === "done", JSON.stringify(answer));
  return answer.outcome;
}

/** Returns a program whose echo handler runs `code` on line 4. */
const withHandlerCode = (code: string): string =>
  `import { type Node } from "../lib/maelstrom.ts";
  export default function (node: Node) {
    node.serve("echo", { echo({ echo }) {
      ${code}
      return { type: "echo_ok", echo };
    } });
  }`;

/**
 * The forbidden APIs: the name in the error message, and code that uses the
 * API.
 */
const forbidden: readonly (readonly [name: string, code: string])[] = [
  ["performance.getEntries()", "performance.getEntries()"],
  ["event.timeStamp", "new Event('x').timeStamp"],
  // Many globals can also be reached through the prototypes of the global
  // object.
  ["fetch()", "Object.getPrototypeOf(Object.getPrototypeOf(self)).fetch('x')"],
  ["requestAnimationFrame()", "requestAnimationFrame(() => {})"],
  ["scheduler", "scheduler.postTask(() => {})"],
  ["crypto.subtle.digest()", "crypto.subtle.digest('SHA-1', new Uint8Array())"],
  ["fetch()", "fetch('x')"],
  ["new XMLHttpRequest()", "new XMLHttpRequest()"],
  ["new WebSocket()", "new WebSocket('x')"],
  ["new EventSource()", "new EventSource('x')"],
  ["importScripts()", "importScripts('x')"],
  ["new Worker()", "new Worker('x')"],
  ["new MessageChannel()", "new MessageChannel()"],
  ["new BroadcastChannel()", "new BroadcastChannel('x')"],
  ["URL.createObjectURL()", "URL.createObjectURL(new Blob())"],
  ["indexedDB", "indexedDB.open('x')"],
  ["caches", "caches.keys()"],
  ["navigator.storage", "navigator.storage"],
  ["navigator.userAgent", "navigator.userAgent"],
  ["postMessage()", "postMessage({ kind: 'done' })"],
  ["postMessage()", "self.postMessage({ kind: 'done' })"],
  ["close()", "close()"],
];

test("every way to access the machine, the page or the network is rejected", async (page) => {
  const { log } = await done(
    page,
    withHandlerCode(
      forbidden.map(([, code]) =>
        `try { ${code}; node.log("there"); } catch (e) { node.log(\`\${e}\`); }`
      ).join(" "),
    ),
  );
  const texts = log.map(({ text }) => text);
  for (const [i, [name, code]] of forbidden.entries()) {
    assert.ok(
      texts[i].startsWith("Error: ") && texts[i].includes(name),
      `${code}: ${texts[i]}`,
    );
  }
  assert.match(texts.join("\n"), /fetch\(\).*node\.send\(\)/);
});

test("each node has its own modules, timers, clock and randomness", async (page) => {
  const job = {
    run: parseRun(
      "-w unique-ids --node-count 3 --time-limit 2 --seed own --program mine/x.ts"
        .split(" "),
    ),
    want: "hash",
    source: {
      main: "mine/x.ts",
      files: {
        "mine/x.ts": `import { starts } from "./starts.ts";
          export default (node) => node.serve("unique-ids", {
            async generate() {
              const start = Date.now();
              await new Promise((done) => self.setTimeout(done, 100));
              const isRight = starts === 1 && Date.now() - start === 100;
              return { type: "generate_ok", id: isRight && crypto.randomUUID() + Math.random() };
            },
          });`,
        "mine/starts.ts": "globalThis.count = (globalThis.count ?? 0) + 1;\n" +
          "export const starts = count;",
      },
    },
  } as const;
  const [first, second] = [await perform(page, job), await perform(page, job)];
  assert.ok(
    first.kind === "done" && second.kind === "done",
    JSON.stringify(first),
  );
  const { valid, explanation, hash } = first.outcome.verdict;
  assert.equal(valid, true, explanation.join("\n"));
  assert.equal(second.outcome.verdict.hash, hash);
});

test("a top-level variable does not spread values between nodes", async (page) => {
  const text = await Deno.readTextFile(
    new URL(
      "../../../cli/tests/differential/programs/top_level_set.ts",
      import.meta.url,
    ),
  );
  for (const [nodes, valid] of [[1, true], [3, false]]) {
    const answer = await perform(page, {
      run: parseRun(
        `-w broadcast --node-count ${nodes} --time-limit 2 --program x.ts`
          .split(" "),
      ),
      source: { main: "x.ts", files: { "x.ts": text } },
    });
    assert.ok(answer.kind === "done", JSON.stringify(answer));
    assert.equal(answer.outcome.verdict.valid, valid);
  }
});

test("a failing run reports a guard error that the program caught", async (page) => {
  const { verdict, thrown } = await done(
    page,
    `import { type Node } from "../lib/maelstrom.ts";
    export default function (node: Node) {
      node.serve("echo", { echo() {
        let agent = "";
        try { agent = navigator.userAgent; } catch { /* Ignore the error. */ }
        return { type: "echo_ok", echo: agent };
      } });
    }`,
  );
  assert.equal(verdict.valid, false);
  const expected = /navigator\.userAgent.*x\.ts:5/;
  assert.match(verdict.explanation.join("\n"), expected);
  assert.partialDeepStrictEqual(thrown, { file: "mine/x.ts", line: 5 });
});

/**
 * The places where a program can throw, with the line that should be reported.
 */
const throwing: readonly (readonly [
  what: string,
  code: string,
  line: number,
])[] = [
  ["a handler", withHandlerCode("throw new Error('oh no');"), 4],
  [
    "an unawaited promise",
    withHandlerCode(
      "Promise.resolve().then(() => { throw new Error('oh no'); });",
    ),
    4,
  ],
  [
    "a microtask",
    withHandlerCode("queueMicrotask(() => { throw new Error('oh no'); });"),
    4,
  ],
  [
    "a timer",
    "export default (node) => node.after(10, () => {\n  throw new Error('oh no');\n});",
    2,
  ],
  [
    "a global timer",
    "export default () => setTimeout(() => {\n  throw new Error('oh no');\n});",
    2,
  ],
  ["startup", "export default () => {\n\n  throw new Error('oh no');\n};", 3],
  [
    "a forbidden call at startup",
    "export default () => {\n\n  fetch('x');\n};",
    3,
  ],
];

test("an error is reported with its location, wherever it is thrown", async (page) => {
  for (const [what, code, line] of throwing) {
    const { thrown } = await done(page, code);
    assert.partialDeepStrictEqual(thrown, { file: "mine/x.ts", line }, what);
    assert.match(thrown?.message ?? "", /oh no|node\.\w+\(\)/, what);
  }
});

const failed = async (
  page: Page,
  files: ProgramSource["files"],
): Promise<ErrorReport> => {
  const answer = await run(page, files);
  assert.ok(answer.kind === "failed", JSON.stringify(answer));
  return answer.failure;
};

test("an error at the top level is reported with its location", async (page) => {
  const failure = await failed(page, {
    "mine/x.ts": 'import "./y.ts";\nexport default () => {};',
    "mine/y.ts": "const a = 1;\nvoid fetch(a);",
  });
  assert.partialDeepStrictEqual(failure, {
    file: "mine/y.ts",
    line: 2,
    column: 6,
  });
  assert.match(failure.message, /fetch\(\).*node\.send\(\)/);
});

test("the repetition of a run that timed out names a wait at the top level", async (page) => {
  const answer = await perform(page, {
    run: parseRun([...flags.split(" "), "--program", "x.ts"]),
    source: {
      main: "x.ts",
      files: {
        "x.ts": "export default () => {};\nawait new Promise(() => {});",
      },
    },
    loopLimit: 50,
  });
  assert.partialDeepStrictEqual(answer, { failure: { file: "x.ts", line: 2 } });
});

test("syntax and import errors get a location, although the browser provides none", async (page) => {
  assert.partialDeepStrictEqual(
    await failed(page, { "mine/x.ts": "const a = 1;\n\nconst a = 2;" }),
    { file: "mine/x.ts", line: 3, column: 7 },
  );
  const { message, line } = await failed(page, {
    "mine/x.ts": 'import { run, Nod } from "../lib/maelstrom.ts";\n' +
      "export default () => new Nod(run);",
  });
  assert.match(message, /lib\/maelstrom\.ts.*\bNod\b/);
  assert.equal(line, 1);
});

testRun(
  "worker: rejects forbidden APIs and reports the locations of errors",
  `${flags} --program echo.ts`,
  async (page, t) => {
    for (const [name, act] of steps) await t.step(name, () => act(page));
  },
  needs("slow"),
);
