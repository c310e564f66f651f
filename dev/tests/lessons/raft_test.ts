/**
 * Verifies the events that the pages of the Raft lesson describe.
 * `lessons_test.ts` verifies the verdicts of the same runs.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { pairs } from "@glomers/checkers/history";
import { claimArguments, raft, seedOf } from "@glomers/lessons";
import { type LogChange } from "@glomers/cluster";
import { simulate } from "@glomers/cluster/run";
import { parseRun } from "@glomers/cluster/options";
import { type State, stateAt } from "./raft_state.ts";

const root = new URL("../../../", import.meta.url);

/** A page rounds a time up to the next multiple of this interval, in ms. */
const PRECISION = 10;
const NS_PER_MS = 1e6;

interface Request {
  /** The request and its outcome, such as `write 2 ok`. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Simulates a run of a step. Both are numbered from 1, as on the pages. */
async function replay(stepNumber: number, runNumber: number) {
  const step = raft.steps[stepNumber - 1];
  const page = readFileSync(new URL(step.text, root), "utf8");
  const { default: program } = await import(new URL(step.program, root).href);
  const changes: LogChange[] = [];
  const { history } = await simulate(
    parseRun(claimArguments(step, step.claims[runNumber - 1])),
    program,
    {
      onLogRecord(record) {
        if ("node" in record) changes.push(record);
      },
    },
  );
  const requests = pairs(history).map(({ invoke, complete }): Request => {
    assert.ok(complete !== undefined);
    const [, value] = complete.value as unknown[];
    return {
      text: `${invoke.f} ${value} ${complete.type}`,
      start: invoke.time / NS_PER_MS,
      end: complete.time / NS_PER_MS,
    };
  });

  const state = (node: string, time = Infinity): State =>
    stateAt(changes.filter((change) => change.node === node), time);

  /** Converts a time that the page must mention to ms. */
  function quoted(seconds: string): number {
    assert.match(page, new RegExp(`${seconds}\\ss`));
    return Math.round(1000 * Number(seconds));
  }

  return {
    requests,
    state,
    /** Asserts that a node enters a state at a time that the page mentions. */
    enters(seconds: string, node: string, expected: Partial<State>): void {
      const time = quoted(seconds);
      const check = (at: number) =>
        assert.deepEqual(state(node, at), { ...state(node, at), ...expected });
      check(time);
      assert.throws(() => check(time - PRECISION), `before ${seconds} s`);
    },
    /**
     * Asserts that a request starts or ends at a time that the page mentions.
     */
    request(edge: "start" | "end", seconds: string, expected: string): void {
      const time = quoted(seconds);
      const found = requests.filter((request) =>
        Math.ceil(request[edge] / PRECISION) * PRECISION === time
      );
      assert.deepEqual(found.map(({ text }) => text), [expected]);
    },
  };
}

const NODES = ["n0", "n1", "n2"];

Deno.test("raft lesson: each step passes the run that the previous step fails", () => {
  raft.steps.slice(1).forEach((step, i) => {
    const failing = raft.steps[i].claims.find((claim) => "fails" in claim);
    assert.ok(failing !== undefined);
    const isRepeated = step.claims.some((claim) =>
      "valid" in claim && seedOf(claim) === failing.seed &&
      claim.faults === failing.faults &&
      claim.flags.replace(" --disk", "") === failing.flags
    );
    assert.ok(isRepeated, step.id);
  });
});

Deno.test("raft lesson: in step 1, only the isolated leader's log grows", async () => {
  const { state, request, requests } = await replay(1, 1);
  const lengths = (time?: number) =>
    NODES.map((node) => state(node, time).log.length);
  assert.deepEqual(lengths(1000), [4, 4, 4]);
  assert.deepEqual(lengths(), [6, 4, 4]);
  request("start", "1.40", "read null fail");
  assert.equal(requests.length, 11);
  assert.equal(requests.filter(({ text }) => text.endsWith("ok")).length, 4);
  assert.equal(
    requests.filter(({ start, end }) => end - start > 999).length,
    5,
  );

  const healthy = await replay(1, 2);
  for (const node of NODES) {
    assert.deepEqual(healthy.state(node).log, healthy.state("n0").log);
  }
});

Deno.test("raft lesson: in step 2, the old leader's write is replaced", async () => {
  const { state, enters, request } = await replay(2, 1);
  const common = ["1:read", "1:write2"];
  assert.equal(state("n0", 1000).role, "leader");
  enters("1.18", "n1", { role: "leader", term: 2, log: common });
  enters("1.30", "n0", { role: "leader", log: [...common, "1:write1"] });
  request("end", "1.30", "write 1 ok");
  enters("2.55", "n0", { term: 2, log: [...common, "2:read"] });
  request("end", "3.06", "read 2 ok");

  const repeated = await replay(2, 2);
  assert.equal(repeated.state("n0", 1000).role, "leader");
  repeated.enters("1.19", "n2", { role: "leader", term: 2 });
});

Deno.test("raft lesson: in step 3, an outdated node erases committed entries", async () => {
  const { state, enters, request } = await replay(3, 1);
  const committed = ["1:write0", "1:cas", "1:write2", "1:cas"];
  assert.equal(state("n1", 1000).role, "leader");
  request("start", "2.15", "write 2 ok");
  enters("2.57", "n0", { role: "leader", term: 8, log: ["1:write0"] });
  for (const node of ["n1", "n2"]) {
    assert.deepEqual(state(node, 1000).log, ["1:write0"]);
    assert.deepEqual(state(node, 2570).log, committed);
    assert.equal(state(node, 2570).commit, committed.length);
    enters("2.88", node, { log: ["1:write0", "8:cas"] });
  }
  request("start", "3.26", "read 0 ok");

  const repeated = await replay(3, 2);
  const log = ["1:read", "1:write2", "1:write1"];
  repeated.enters("1.30", "n0", { log, commit: 2 });
  repeated.request("start", "1.30", "write 1 info");
});

Deno.test("raft lesson: step 4 fails as in Figure 8", async () => {
  const { state, enters, request } = await replay(4, 1);
  const withWrite = ["1:write1", "1:write2"];
  const withRead = ["1:write1", "2:read"];
  enters("1.35", "n1", { role: "leader", term: 1, log: withWrite });
  enters("1.84", "n0", { role: "leader", term: 2, log: withRead });
  enters("2.09", "n1", { role: "leader", term: 3, log: withWrite, commit: 2 });
  request("end", "2.09", "write 2 ok");
  assert.deepEqual(state("n2", 2090).log, withWrite);
  enters("2.37", "n2", { term: 4, log: withRead, commit: 2 });
  assert.equal(state("n0", 2370).role, "leader");
  request("end", "2.49", "read 1 ok");

  const repeated = await replay(4, 2);
  repeated.enters("2.77", "n2", { role: "leader" });
  assert.deepEqual(repeated.state("n0").log, repeated.state("n2").log);
});

Deno.test("raft lesson: in step 5, only an entry of the current term is committed", async () => {
  const { state, enters, requests } = await replay(5, 1);
  enters("2.08", "n2", { term: 3, log: ["1:write1", "1:write2"] });
  enters("2.37", "n2", { log: ["1:write1", "2:read"] });
  assert.equal(state("n1", 2800).commit, 1);
  assert.ok(requests.some(({ text }) => text === "write 2 info"));
  assert.equal(state("n0", 2490).commit, 1);
  enters("2.50", "n0", { commit: 3, log: ["1:write1", "2:read", "4:cas"] });
});

Deno.test("raft lesson: a kill erases a write in step 5, but not in step 6", async () => {
  const inMemory = await replay(5, 3);
  for (const node of NODES) {
    assert.ok(inMemory.state(node, 1999).log.includes("1:write3"));
    assert.deepEqual(inMemory.state(node, 2210).log, []);
  }
  inMemory.request("end", "2.54", "read null fail");

  const onDisk = await replay(6, 1);
  onDisk.request("end", "2.54", "read 3 ok");
});
