/**
 * Tests of the guard that blocks simulated programs from nondeterministic APIs.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import {
  places,
  ProgramRunner,
  runProgram,
} from "@glomers/test-support/guarded-program";
import { assertMentions, loadWording, needs } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const wording = loadWording(import.meta.url);

const RUN_FOLDER = /run-\d+/g;

const root = fileURLToPath(new URL("../../../../../../", import.meta.url));

/**
 * The name that each error must contain, and the code that triggers the error.
 */
const accesses: readonly (readonly [name: string, code: string])[] = [
  ["crypto.subtle.digest()", "crypto.subtle.digest('SHA-1', new Uint8Array())"],
  ["fetch()", "fetch('data:,')"],
  ["new WebSocket()", "new WebSocket('data:,')"],
  ["new MessageChannel()", "new MessageChannel()"],
  ["localStorage", "localStorage"],
  ["process.pid", "`${pid}`"],
  ["process.getBuiltinModule", "process.getBuiltinModule('timers')"],
  // Indirect access to the same APIs.
  ["fetch()", "globalThis['fe' + 'tch']('data:,')"],
  ["fetch()", "kept('data:,')"],
  ["fetch()", "Reflect.apply(fetch, undefined, ['data:,'])"],
  ["fetch()", "new Function('fetch(`data:,`)')()"],
  ["process.cwd()", "createRequire('/x.js')('process').cwd()"],
  ["process.cwd()", "dynamic.cwd()"],
  ["process.cwd()", "required.cwd()"],
  ["process.cwd()", "Object.getOwnPropertyDescriptors(process).cwd.value()"],
  [
    "Deno.memoryUsage()",
    "Object.getOwnPropertyDescriptor(Deno, 'memoryUsage').value()",
  ],
  ["Deno.internal", "Deno[Deno.internal]"],
  ["Deno[Deno.internal]", "Deno[Object.getOwnPropertySymbols(Deno)[0]]"],
  ["vm.runInNewContext()", "vm.runInNewContext('Date.now()')"],
  ["vm.createContext()", "vm.createContext({})"],
  [
    "vm.Script.runInNewContext()",
    "new vm.Script('Math.random()').runInNewContext()",
  ],
  // APIs that read the real clock implicitly.
  ["new PerformanceMark()", "new PerformanceMark('a')"],
  ["perf_hooks.monitorEventLoopDelay()", "hooks.monitorEventLoopDelay()"],
  ["performance.timerify()", "performance.timerify(() => {})"],
  // APIs that use randomness implicitly.
  ["URL.createObjectURL()", "URL.createObjectURL(new Blob())"],
  ["crypto.createECDH()", "crypto2.createECDH('secp256k1')"],
  ["crypto.sign()", "crypto2.sign('sha256', new Uint8Array(), '')"],
  ["crypto.pseudoRandomBytes", "crypto2.pseudoRandomBytes(1)"],
  ["new sqlite.DatabaseSync()", "new DatabaseSync(':memory:')"],
  // APIs that complete in real time.
  ["crypto.scrypt()", "crypto2.scrypt('a', 'b', 8, () => {})"],
  ["crypto.subtle.encapsulateKey()", "crypto.subtle.encapsulateKey()"],
  ["new worker_threads.Worker()", "new worker.Worker('/x.js')"],
  ["new worker_threads.MessageChannel()", "new worker.MessageChannel()"],
  ["new inspector.Session()", "new Session()"],
  ["navigator.locks", "navigator.locks"],
  // Properties of the machine or the process.
  ["process.cwd()", "process.cwd()"],
  ["process.cwd()", "cwd()"],
  ["process.execPath", "process.execPath"],
  ["process.title", "process.title"],
  ["process.report", "process.report"],
  ["process.binding()", "process.binding('os')"],
  ["process.reallyExit()", "process.reallyExit(0)"],
  ["process.memoryUsage()", "process.memoryUsage()"],
  ["v8.getHeapStatistics()", "v8.getHeapStatistics()"],
  ["Deno.cwd()", "Deno.cwd()"],
  ["Deno.execPath()", "Deno.execPath()"],
  ["Deno.mainModule", "Deno.mainModule"],
  ["Deno.pid", "Deno.pid"],
];

Deno.test("machine guard", needs("slow"), async (t) => {
  await using runner = new ProgramRunner();

  await t.step(
    "nondeterministic APIs are blocked, however they are reached",
    async () => {
      const attempts = accesses.map(([name, code]) =>
        `attempt(${JSON.stringify(name)}, () => ${code});`
      );
      const verdict = await runner.run(
        `import crypto2 from "node:crypto";
      import { Session } from "node:inspector";
      import { createRequire } from "node:module";
      import hooks from "node:perf_hooks";
      import { cwd, pid } from "node:process";
      import { DatabaseSync } from "node:sqlite";
      import v8 from "node:v8";
      import vm from "node:vm";
      import * as worker from "node:worker_threads";
      import required from "./package.cjs";
      const kept = fetch;
      const dynamic = await import("process");
      const wrong = [];
      function attempt(name, access) {
        try {
          access();
          wrong.push(name + " is allowed");
        } catch (error) {
          const { message } = error;
          const isRefused = error.constructor.name === "MachineAccess" &&
            message.includes(name);
          if (!isRefused) wrong.push(name + ": " + message);
        }
      }
      ${attempts.join("\n")}
      if (wrong.length > 0) throw new Error(wrong.join("; "));
      ${places["a handler"]("")}`,
        { "package.cjs": "exports.cwd = require('process').cwd;" },
      );
      assert.equal(verdict.valid, true, verdict.explanation.join());
    },
  );

  for (const [place, programOf] of Object.entries(places)) {
    await t.step(
      `using the network in ${place} reports the alternative`,
      async (t) => {
        const message = await wording.rejects(
          t,
          runner.run(programOf("fetch('data:,')")),
          { name: "UnusableProgram" },
          [RUN_FOLDER],
        );
        assertMentions(message, "fetch()", "node.send()");
        assert.match(message, /program\.ts:\d+/);
      },
    );
  }

  await t.step("MessageChannel has its own advice", async (t) => {
    const message = await wording.rejects(
      t,
      runner.run(places["a handler"]("new MessageChannel()")),
      { name: "UnusableProgram" },
      [RUN_FOLDER],
    );
    assertMentions(message, "new MessageChannel()", "setImmediate()");
  });

  await t.step("deterministic APIs are allowed", async () => {
    const verdict = await runner.run(
      `import { createHash } from "node:crypto";
      import { resolve } from "node:path";
      import { runInThisContext } from "node:vm";
      import process from "node:process";` + places["a handler"](`
        console.log(new Date(0).getTime(), new Date("2020-01-01") > new Date(5));
        if (!(new Date(0) instanceof Date)) throw new Error("no Date");
        queueMicrotask(() => {});
        createHash("sha256").update(process.platform).digest("hex");
        new Date(2020, 1), Date.UTC(2020), Date.parse("2020");
        new Intl.DateTimeFormat().format(0);
        new File([], "a", { lastModified: 0 });
        runInThisContext("1 + 1");
        resolve("/a", "b");
        process.on("exit", () => {});
        new Map([[typeof Deno.build.os, Math.floor(1.5)]]);
        new AbortController().abort();
        clearTimeout(undefined);`),
    );
    assert.equal(verdict.valid, true, verdict.explanation.join());
  });

  await t.step(
    "console output and warnings do not affect the verdict",
    async () => {
      const { valid, explanation } = await runner.run(
        `import process from "node:process";` + places["a handler"](`
        console.log(1); console.table([1]); console.dir(1); console.count();
        console.clear(); console.group("g"); console.groupEnd();
        process.emitWarning("careful");`),
      );
      assert.equal(valid, true, explanation.join());
    },
  );

  await t.step("APIs that are nondeterministic but harmless work", async () => {
    const { valid, explanation } = await runner.run(
      `import { readFileSync } from "node:fs";
      import { Readable } from "node:stream";
      import process from "node:process";` + places["a handler"](`
        import("node:path");
        WebAssembly.compile(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
        new Blob(["a"]).text();
        new CompressionStream("gzip");
        Readable.from(["a"]).on("data", () => {});
        readFileSync(new URL(import.meta.url));
        new FinalizationRegistry(() => {}), new WeakRef({});
        new Error().stack;
        process.version, Deno.build.os, navigator.userAgent;`),
    );
    assert.equal(valid, true, explanation.join());
  });

  await t.step(
    "a caught guard error is reported only if the run fails",
    async () => {
      const quiet = "try { Deno.cwd(); } catch { /* ignored */ }";
      for (const place of ["import", "a handler"]) {
        const other = places[place](quiet).replace(
          "export default () => {};",
          places["a timer"](""),
        );
        const { valid, explanation } = await runner.run(other);
        assert.equal(valid, true, explanation.join());
      }
      const { valid, explanation } = await runner.run(
        places["a handler"](`${quiet} return { type: "echo_ok", echo: "?" }`),
      );
      assert.equal(valid, false);
      assertMentions(explanation.join("\n"), "Deno.cwd()");
    },
  );

  await t.step(
    "exits and garbage on stdout fail the run, as in a process",
    async () => {
      const inHandler = places["a handler"];
      const cases: readonly (readonly [program: string, finding: RegExp])[] = [
        [inHandler("Deno.exit(3);"), /status 3/],
        [inHandler("Deno.exitCode = 7; Deno.exit();"), /status 7/],
        [inHandler("Deno.exit(-1);"), /status 255/],
        [inHandler('console.assert(false, "k is %d", 2);'), /k is 2/],
        [
          `import { exit } from "node:process"; exit(); ${inHandler("")}`,
          /status 0/,
        ],
        [`throw new Error("early"); ${inHandler("")}`, /status 1.*early/s],
        [inHandler('process.stdout.write("hello\\n");'), /not JSON.*hello/s],
        [`console.log("hello"); ${inHandler("")}`, /not JSON.*hello/s],
      ];
      for (const [program, finding] of cases) {
        const { valid, explanation } = await runner.run(program);
        assert.equal(valid, false, program);
        assert.match(explanation.join("\n"), finding);
      }
    },
  );

  await t.step(
    "an unhandled asynchronous permission error ends the search",
    async () => {
      using outside = folderWith({ "data.txt": "" });
      const path = JSON.stringify(`${outside.path}/data.txt`);
      const program = `import { ReadStream } from "node:fs";` +
        places["a handler"](`new ReadStream(${path}); throw new Error();`);
      await assert.rejects(runner.run(program), {
        name: "UnusableProgram",
        message: new RegExp(`Requires read access to ${RegExp.escape(path)}`),
      });
    },
  );

  // This step is last, because it ends the worker.
  await t.step(
    "writing directly to stdout reports the alternative",
    async () => {
      const program = `import { writeSync } from "node:fs";` +
        places["a handler"](`writeSync(1, "no verdict\\n");`);
      await assert.rejects(runner.run(program), {
        name: "UnusableProgram",
        message: /no verdict.*node\.log\(\)/s,
      });
    },
  );
});

Deno.test(
  "machine guard: time zone and language are the same on every machine",
  needs("slow"),
  async () => {
    const before = { TZ: Deno.env.get("TZ"), LC_ALL: Deno.env.get("LC_ALL") };
    Deno.env.set("TZ", "Asia/Tokyo");
    Deno.env.set("LC_ALL", "de_DE.UTF-8");
    try {
      const { valid, explanation } = await runProgram(places["a handler"](`
      const text = new Date(0).toString() + (1e6).toLocaleString();
      if (!/^Thu Jan 01 1970 00:00:00 .*1,000,000$/.test(text)) {
        throw new Error(text);
      }`));
      assert.equal(valid, true, explanation.join());
    } finally {
      for (const [name, value] of Object.entries(before)) {
        if (value === undefined) Deno.env.delete(name);
        else Deno.env.set(name, value);
      }
    }
  },
);

Deno.test(
  "machine guard: a search prints the error once and exits with 2",
  needs("slow"),
  async () => {
    const file = await Deno.makeTempFile({ suffix: ".ts" });
    try {
      await Deno.writeTextFile(file, places["a handler"]("fetch('data:,')"));
      const flags = `-w echo --program ${file} --time-limit 2 --seeds 20`;
      const { code, stderr } = await new Deno.Command(Deno.execPath(), {
        args: [
          "run",
          ...LOCK_FLAGS,
          "-A",
          "glomers.ts",
          "simulate",
          ...flags.split(" "),
        ],
        cwd: root,
      }).output();
      const text = new TextDecoder().decode(stderr);
      assert.equal(code, 2, text);
      assert.equal(text.match(/node\.send\(\)/g)?.length, 1, text);
    } finally {
      await Deno.remove(file);
    }
  },
);
