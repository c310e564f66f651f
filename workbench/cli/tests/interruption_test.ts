/** Tests that Ctrl-C and time limits never lose what a search has found. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { linesOf } from "@glomers/common";
import {
  RUN_SH,
  shell,
  splitArguments,
  withStore,
} from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** A broadcast node that tells no other node. */
const files = {
  "node.ts": `export default function (node) {
    const messages = [];
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages }),
      broadcast({ message }) {
        messages.push(message);
        return { type: "broadcast_ok" };
      },
    });
  }`,
};

const FLAGS = "-w broadcast --program node.ts --seed a --jobs 1 --json";
const REPLAY = /('[^']*run\.sh'|\S*run\.sh) simulate .*/;

/** Runs a command, and interrupts it after the first line that matches. */
async function interrupt(folder: string, command: string, trigger?: RegExp) {
  const child = new Deno.Command(RUN_SH, {
    args: splitArguments(`${command} ${FLAGS}`),
    cwd: folder,
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const stdout = new Response(child.stdout).text();
  let matched: string | undefined;
  for await (const line of linesOf(child.stderr)) {
    if (matched !== undefined) continue;
    matched = trigger?.exec(line)?.[0];
    if (matched !== undefined) child.kill("SIGINT");
  }
  const { code } = await child.status;
  return { code, matched, json: JSON.parse(await stdout) };
}

for (
  const command of ["fuzz --keep-going", "fuzz", "simulate --shrink"]
) {
  Deno.test(
    `Ctrl-C: ${command} prints and stores its best run`,
    needs("slow"),
    () =>
      withStore(files, async (folder) => {
        const { code, matched, json } = await interrupt(
          folder,
          `${command} --node-count 3`,
          REPLAY,
        );
        assert.deepEqual([code, json.valid], [130, false]);
        assert.ok(json.stories.length > 0 && json.path !== undefined);
        assert.ok(existsSync(`${folder}/store/latest/results.json`));
        for (const replay of [matched, json.replay]) {
          const { code, text } = await shell(`${replay} --no-report`, folder);
          assert.equal(code, 1, text);
        }
      }),
  );
}

for (
  const command of [
    "fuzz",
    "fuzz --exhaustive --requests 20",
    "simulate --seeds 1000000",
  ]
) {
  Deno.test(
    `Ctrl-C: ${command} prints the summary of a clean search`,
    needs("slow"),
    () =>
      withStore(files, async (folder) => {
        const { code, json } = await interrupt(
          folder,
          `${command} --node-count 1`,
          /./,
        );
        assert.deepEqual([code, json.valid, json.interrupted], [
          130,
          "unknown",
          true,
        ]);
      }),
  );
}

Deno.test(
  "fuzz: --shrink-time ends shrinking, and the run is still reported",
  needs("slow"),
  () =>
    withStore(files, async (folder) => {
      const { code, json } = await interrupt(
        folder,
        "fuzz --shrink-time 0.000001 --no-report",
      );
      assert.deepEqual([code, json.reproduced], [1, true]);
      assert.deepEqual(json.shrinking, { runs: 0, stoppedEarly: true });
    }),
);

Deno.test(
  "simulate: unfinished shrinking prints a command that finishes it",
  needs("slow"),
  () =>
    withStore(files, async (folder) => {
      const { json: first } = await interrupt(
        folder,
        "simulate --shrink --shrink-runs 2 --node-count 2 --time-limit 3",
      );
      const { stdout } = await new Deno.Command("sh", {
        args: ["-c", `${first.shrinkFurther} --json`],
        cwd: folder,
      }).output();
      const second = JSON.parse(new TextDecoder().decode(stdout));
      assert.deepEqual(second.before, first.after);
      assert.ok(second.after.operations < first.after.operations);
      assert.deepEqual([second.valid, second.shrinkFurther], [
        false,
        undefined,
      ]);
    }),
);
