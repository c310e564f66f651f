/** Checks that a simulated node has the modules that its process would have. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import {
  simulate,
  SimulationError,
  TestCluster,
} from "@glomers/search/testing";
import { needs } from "@glomers/test-support";
import { folderWith, glomers } from "@glomers/test-support/system";
import { filesOf, PROGRAMS, type Route } from "./imports.ts";

const ECHO = { type: "echo", echo: "right" };
const FLAGS = "-w echo --node-count 2 --rate 20 --time-limit 1 --seed 1";

/** Each route returns whether the program is valid, and throws if it cannot run. */
const ROUTES: Record<Route, (main: string) => Promise<boolean>> = {
  // A process shares nothing with its peers, so one node is enough.
  async "process"(main) {
    const child = spawn(Deno.execPath(), ["run", "-R", "--no-config", main]);
    const closed = once(child, "close");
    const send = (body: object): boolean =>
      child.stdin.write(`${JSON.stringify({ src: "c1", dest: "n0", body })}\n`);
    send({ type: "init", msg_id: 1, node_id: "n0", node_ids: ["n0"] });
    send({ ...ECHO, msg_id: 2 });
    let echo: unknown;
    for await (const line of createInterface({ input: child.stdout })) {
      const { body } = JSON.parse(line);
      if (body.in_reply_to !== 2) continue;
      echo = body.echo;
      child.stdin.end();
    }
    await closed;
    assert.ok(echo, "The process did not echo.");
    return echo === ECHO.echo;
  },
  async "--program"(main) {
    const line = `simulate ${FLAGS} --no-report --program`;
    const { code, out, err } = await glomers(...line.split(" "), main);
    assert.ok(code < 2, out + err);
    return code === 0;
  },
  async "TestCluster"(main) {
    const cluster = await TestCluster.load(pathToFileURL(main), {
      nodeCount: 2,
    });
    const first = await cluster.request("n0", ECHO).first();
    const second = await cluster.request("n1", ECHO).first();
    return first?.echo === ECHO.echo && second?.echo === ECHO.echo;
  },
  async "simulate()"(main) {
    const options = { nodeCount: 2, rate: 20, timeLimit: 1, shrinkRuns: 0 };
    try {
      await simulate(pathToFileURL(main), { workload: "echo", ...options });
      return true;
    } catch (error) {
      if (error instanceof SimulationError) return false;
      throw error;
    }
  },
};

for (const [name, program] of Object.entries(PROGRAMS)) {
  Deno.test(`matrix: ${name} gets one verdict`, needs("slow"), async () => {
    using folder = folderWith(filesOf(program));
    // Both load a file in the same way, but a search also starts a thread.
    const inTest = program.needsGuards ? "simulate()" : "TestCluster";
    for (const route of ["process", "--program", inTest] as const) {
      if (program.except?.includes(route)) continue;
      const isValid = await ROUTES[route](join(folder.path, "node.ts"));
      assert.equal(isValid, !program.isWrong, route);
    }
  });
}
