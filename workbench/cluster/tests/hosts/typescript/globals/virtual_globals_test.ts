/**
 * Tests of the global timers, clocks and random functions in a simulation. Each
 * program checks its own observations, and throws if one is wrong.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import {
  places,
  ProgramRunner,
  runProgram,
} from "@glomers/test-support/guarded-program";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../../../../../", import.meta.url));

/**
 * Runs a program whose nodes answer `init` only after the checks have passed.
 */
async function assertChecksPass(
  runner: ProgramRunner,
  imports: string,
  checks: string,
) {
  const { valid, explanation } = await runner.run(
    `import assert from "node:assert/strict";
    ${imports}
    export default (node) => {
      node.onInit(async () => { ${checks} });
      node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
    };`,
  );
  assert.equal(valid, true, explanation.join("\n"));
}

Deno.test("virtual globals", needs("slow"), async (t) => {
  await using runner = new ProgramRunner();

  await t.step(
    "every kind of timer fires at its virtual time",
    () =>
      assertChecksPass(
        runner,
        `import timers from "node:timers";
      import * as promises from "node:timers/promises";
      import { promisify } from "node:util";`,
        `const waits = [
        (done) => setTimeout(done, 50),
        (done) => setTimeout((argument) => argument(), "50", done),
        (done) => globalThis.setTimeout(done, 50).unref(),
        (done) => new Function("done", "setTimeout(done, 50)")(done),
        (done) => timers.setTimeout(done, 50),
        (done) => promises.setTimeout(50).then(done),
        (done) => promises.scheduler.wait(50).then(done),
        (done) => promisify(setTimeout)(50).then(done),
        (done) => AbortSignal.timeout(50).addEventListener("abort", done),
        (done) => promises.setTimeout(900, 0, { signal: AbortSignal.timeout(50) }).catch(done),
        (done) => {
          const timer = setTimeout(done, 30);
          setTimeout(() => timer.refresh(), 20);
        },
        (done) => {
          let count = 0;
          const id = setInterval(() => {
            if (++count === 5) { clearInterval(Number(id)); done(); }
            assert.ok(count <= 5);
          }, 10);
        },
        async (done) => {
          let count = 0;
          for await (const _ of promises.setInterval(10)) if (++count === 5) break;
          done();
        },
      ];
      for (const wait of waits) {
        const start = node.now();
        await new Promise(wait);
        assert.equal(Math.round(node.now() - start), 50, String(wait));
      }
      const order = [];
      setTimeout(() => order.push("timeout"));
      clearTimeout(setTimeout(() => order.push("canceled")));
      setImmediate(() => order.push("immediate"));
      process.nextTick(() => order.push("tick"));
      await node.sleep(5);
      assert.deepEqual(order, ["tick", "immediate", "timeout"]);`,
      ),
  );

  await t.step(
    "every clock shows the virtual time",
    () =>
      assertChecksPass(
        runner,
        `import hooks from "node:perf_hooks";
      import { hrtime } from "node:process";`,
        `const clocks = [
        () => Date.now(),
        () => new Date().getTime(),
        () => new (class extends Date {})().getTime(),
        () => new (new Date(0).constructor)().getTime(),
        () => Date.parse(Date()),
        () => performance.now(),
        () => hooks.performance.timeOrigin + hooks.performance.now(),
        () => Number(hrtime.bigint()) / 1e6,
        () => process.hrtime()[0] * 1000,
        () => process.uptime() * 1000,
        () => Temporal.Now.instant().epochMilliseconds,
        () => Temporal.Now.plainTimeISO().second * 1000,
        () => new Intl.DateTimeFormat("en", { second: "numeric" }).format() * 1000,
        () => new File([], "a").lastModified,
      ];
      const before = clocks.map((read) => read());
      await node.sleep(3000);
      clocks.forEach((read, i) =>
        assert.equal(Math.round(read() - before[i]), 3000, String(read)));
      assert.equal(new Date().getFullYear(), 2024);
      assert.ok(new Date() instanceof Date);
      console.time("loop");
      for (const end = Date.now() + 5; Date.now() < end;);
      console.timeEnd("loop");`,
      ),
  );

  await t.step(
    "a timer follows its own node through pauses, kills and clock skew",
    async () => {
      // Each node compares a loop on the global timer with one on its own timer.
      // The loops continue in promise callbacks, which interleave when several
      // nodes resume at once.
      const program = `
      let globalTicks = 0, nodeTicks = 0;
      (async () => {
        await null;
        for (;; globalTicks++) await new Promise((done) => setTimeout(done, 20));
      })();
      export default (node) => {
        (async () => { for (;; nodeTicks++) await node.sleep(20); })();
        node.serve("echo", {
          echo({ echo }) {
            const offset = Date.now() - Date.UTC(2024, 0, 1) - node.now();
            const agrees = Math.abs(globalTicks - nodeTicks) <= 1 && Math.abs(offset) <= 1;
            return { type: "echo_ok", echo: agrees ? echo : [globalTicks, nodeTicks, offset] };
          },
        });
      };`;
      const { valid, explanation, faults } = await runner.run(
        program,
        {},
        "--node-count 5 --time-limit 30 --rate 50 --nemesis kill,pause " +
          "--nemesis-interval 1 --clock-skew 500",
      );
      assert.equal(valid, true, explanation.join("\n"));
      assert.ok(faults > 10);
    },
  );

  await t.step(
    "an error in a timer is logged, and the node keeps running",
    async () => {
      const { valid } = await runner.run(
        places["a handler"](
          `setTimeout(() => { throw new Error("late"); }, 5)`,
        ),
      );
      assert.equal(valid, true);
    },
  );

  await t.step(
    "a module may wait at its top level, for a timer or for real work",
    async () => {
      const { valid, explanation } = await runner.run(
        `await WebAssembly.compile(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
      await new Promise((done) => setTimeout(done, 300));
      await Deno.readTextFile(new URL(import.meta.url));
      const startedAt = Math.round(performance.now());
      if (startedAt !== 300) throw new Error("started at " + startedAt);
      ${places["a handler"]("")}`,
      );
      assert.equal(valid, true, explanation.join("\n"));
    },
  );

  await t.step(
    "each node has its own global event listeners",
    () =>
      assertChecksPass(
        runner,
        `let count = 0;
      const listener = () => count++;
      addEventListener("tick", listener);`,
        `await node.sleep(10);
      dispatchEvent(new Event("tick"));
      globalThis.dispatchEvent(new Event("tick"));
      await node.sleep(100);
      removeEventListener("tick", listener);
      dispatchEvent(new Event("tick"));
      assert.equal(count, 2);`,
      ),
  );
});

Deno.test(
  "virtual globals: random values differ between nodes and restarts, and a seed repeats them",
  needs("slow"),
  async () => {
    const sources = [
      "Math.random()",
      "crypto.randomUUID()",
      "crypto.getRandomValues(new BigUint64Array(1))",
      "randomBytes(8).toString('hex')",
      "randomFillSync(new Uint32Array(3), 1)",
      "randomInt(2 ** 40)",
      "randomUUID()",
      "webcrypto.randomUUID()",
      "await fc.sample(fc.uuid(), 1)",
    ];
    // Each ID repeats unless its own source differs between incarnations.
    const program = `
    import { randomBytes, randomFillSync, randomInt, randomUUID, webcrypto } from "node:crypto";
    import * as fc from "npm:fast-check@5.0.1";
    const prefixes = [${sources}];
    let count = 0;
    export default (node) => node.serve("unique-ids", {
      generate: () => ({
        type: "generate_ok",
        id: prefixes[count % prefixes.length] + "/" + count++,
      }),
    });`;
    const flags =
      "-w unique-ids --rate 200 --time-limit 6 --nemesis kill --nemesis-interval 1";
    const first = await runProgram(program, {}, flags);
    assert.equal(first.valid, true, first.explanation.join("\n"));
    assert.ok(first.faults > 0);
    assert.deepEqual(first.sharedModules, ["npm:fast-check@5.0.1"]);
    assert.equal((await runProgram(program, {}, flags)).hash, first.hash);
  },
);

Deno.test(
  "virtual globals: a search names a shared package once",
  needs("slow"),
  async () => {
    const file = await Deno.makeTempFile({ suffix: ".ts" });
    try {
      await Deno.writeTextFile(
        file,
        `import { join } from "npm:pathe@2.0.3";${
          places["a handler"]("join()")
        }`,
      );
      const flags = `-w echo --program ${file} --time-limit 1 --seeds 6`;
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
      assert.equal(code, 0, text);
      assert.equal(text.match(/npm:pathe/g)?.length, 1, text);
    } finally {
      await Deno.remove(file);
    }
  },
);
