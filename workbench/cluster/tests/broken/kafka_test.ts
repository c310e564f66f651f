/**
 * Checks that correct Kafka nodes pass and that broken nodes are reported with
 * the expected anomaly.
 *
 * @module
 */
import assert from "node:assert/strict";
import { kafka } from "@glomers/solutions";
import { type Program } from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "../../run/run.ts";
import {
  assertVerified,
  describeFindings,
  findingTypes,
} from "@glomers/test-support/evidence";
import { loadWording, needs, sized } from "@glomers/test-support";
import {
  brokenKafkaNodes,
  localCommits,
  longLogFlags,
  node,
  type Pair,
} from "@glomers/test-support/nodes";

const wording = loadWording(import.meta.url);

function run(program: Program, flags = "") {
  const args =
    "-w kafka --bin - --seed broken --node-count 2 --concurrency 2n" +
    ` --rate 100 --time-limit 8 --latency 2 ${flags}`;
  return simulate(parseTestOptions(args.trim().split(" ")), program);
}

// --------------------------------------------------------------------- correct

const correctNodes: Record<string, Program> = {
  "kafka.ts": kafka,
  "logs in lin-kv": node(() => ({})),
  "sparse and huge offsets": node((logs) => ({
    append: async (key, message) => 1e12 * await logs.append(key, message),
    async read(key, from) {
      const pairs = await logs.read(key, Math.ceil(from / 1e12));
      return pairs.map(([offset, message]) => [1e12 * offset, message]);
    },
  })),
  "polls of one message": node((logs) => ({
    read: async (key, from) => (await logs.read(key, from)).slice(0, 1),
  })),
  "polls that return null for a key without messages": node(() => ({}), null),
  "polls of three messages": node((logs) => ({
    read: async (key, from) => (await logs.read(key, from)).slice(0, 3),
  })),
  "one offset sequence for all keys": node((logs) => ({
    append: (key, message) => logs.append("", [key, message]),
    async read(key, from) {
      const entries = await logs.read("", from, Infinity);
      return entries.flatMap(([offset, entry]): Pair[] =>
        Array.isArray(entry) && entry[0] === key ? [[offset, entry[1]]] : []
      );
    },
  })),
  "polls that are half a second behind": node((logs, node) => {
    const old = new Map<string, Promise<Pair[]>>();
    return {
      async read(key, from) {
        const cached = old.getOrInsertComputed(key, () => {
          node.after(500, () => void old.delete(key));
          return logs.read(key, 0, Infinity);
        });
        return (await cached).filter(([offset]) => offset >= from);
      },
    };
  }),
  "monotonic commits in seq-kv": node((_, { seqKv }) => ({
    async commit(key, offset) {
      await seqKv.update(key, (old) => Math.max(Number(old), offset), -1);
    },
    async committed(key) {
      const offset = await seqKv.readOr(key, undefined);
      return offset === undefined ? undefined : Number(offset);
    },
  })),
  "last-write-wins commits in seq-kv": node((_, { seqKv }) => ({
    commit: (key, offset) => seqKv.write(key, offset),
    async committed(key) {
      const offset = await seqKv.readOr(key, undefined);
      return offset === undefined ? undefined : Number(offset);
    },
  })),
  "committed offsets that stay on their node": localCommits,
  "committed offsets that name the next message": node((logs) => ({
    async committed(key) {
      const offset = await logs.committed(key);
      return offset === undefined ? 0 : offset + 1;
    },
  })),
};

/** The factor that shortens the run of a correct node, and its faults. */
const SCALE = sized({ quick: 0.25, full: 1 });

for (const [name, program] of Object.entries(correctNodes)) {
  Deno.test(`kafka: ${name}, partitions: valid`, async () => {
    const flags = `--time-limit ${8 * SCALE} --nemesis partition ` +
      `--nemesis-interval ${3 * SCALE}`;
    const { valid, explanation, stats, faultCounts } = await run(
      program,
      flags,
    );
    assert.equal(valid, true, explanation.join("\n"));
    assert.ok(Number(stats.details?.okCount) > 500 * SCALE);
    assert.ok(faultCounts.length > 0);
  });
}

Deno.test(
  "kafka: the final phase is long enough to poll a long log one message at a time",
  needs("slow"),
  async () => {
    const program = correctNodes["polls of one message"];
    const { valid, explanation } = await run(program, longLogFlags);
    assert.equal(valid, true, explanation.join("\n"));
  },
);

// ---------------------------------------------------------------------- broken

for (
  const [name, { anomaly, program, flags = "", isAllowed }] of Object.entries(
    brokenKafkaNodes,
  )
) {
  // A bug that depends on faults takes longer to appear.
  const seconds = flags === "" ? sized({ quick: 2, full: 5 }) : 5;
  Deno.test(
    `kafka: ${name}: ${anomaly}`,
    needs(flags === longLogFlags && "slow"),
    async () => {
      const { valid, workload, explanation, history } = await run(
        program,
        `--time-limit ${seconds} ${flags}`.trimEnd(),
      );
      assert.ok(`${workload.details?.errorTypes}`.split(",").includes(anomaly));
      assert.equal(valid, isAllowed === true, explanation.join("\n"));
      if (isAllowed) assert.ok(workload.notes?.length);
      else assert.ok(findingTypes(workload).includes(anomaly));
      assertVerified(workload, history);
    },
  );
}

// ------------------------------------------------------------- beginners' bugs

const beginnerBugs: Record<string, Program> = {
  "offsets-shifted": node((logs) => ({
    append: async (key, message) => await logs.append(key, message) + 1,
  })),
  "changed-types": brokenKafkaNodes["numbers become strings"].program,
  "definite-error-took-effect":
    brokenKafkaNodes["a rejected send takes effect"].program,
};

for (const [cause, program] of Object.entries(beginnerBugs)) {
  Deno.test(`kafka: the first finding has the cause ${cause}`, async (t) => {
    const { workload, history } = await run(program, "--time-limit 3");
    assert.equal(workload.findings?.[0].cause?.type, cause);
    await wording.assert(t, describeFindings(workload, history));
  });
}

const wrongPolls: Record<string, Program> = {
  "start at the beginning": node((logs) => ({
    read: (key) => logs.read(key, 0),
  })),
  "start early": brokenKafkaNodes["polls start one offset too early"].program,
  "start late": node((logs) => ({
    read: (key, from) => logs.read(key, from + 1),
  })),
};

for (const [name, program] of Object.entries(wrongPolls)) {
  Deno.test(`kafka: no cause is guessed for polls that ${name}`, async (t) => {
    const { workload, history } = await run(program, "--time-limit 3");
    assert.equal(workload.valid, false);
    assert.equal(workload.findings?.[0].cause, undefined);
    await wording.assert(t, describeFindings(workload, history));
  });
}
