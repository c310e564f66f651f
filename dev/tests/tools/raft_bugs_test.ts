/**
 * Plants one-line Raft bugs that clients rarely observe and checks that each is
 * detected by the invariants, a targeted scenario or a golden trace. Bugs that
 * clients do observe are covered by the mutants (docs/data/mutants.md).
 */
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { linKv } from "@glomers/solutions";
import { TestCluster } from "@glomers/cluster/testing";
import { type Bug } from "../../tools/mutants/bug.ts";
import { mutate } from "../../tools/mutants/planting.ts";
import { subtleRaftBugs } from "../../tools/mutants/subtle_raft.ts";
import { play, runOf } from "@glomers/test-support/scenarios";
import { kindsOf } from "@glomers/cluster";
import { needs } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../..", import.meta.url));

type LinKv = typeof linKv;

/**
 * A temporary copy of the sources and the `lin_kv.ts` program loaded from it.
 */
interface Copy {
  readonly folder: string;
  readonly program: LinKv;
}

/** A check that returns a description of the bug it found, or undefined. */
type Detector = (copy: Copy) => Promise<string | undefined>;

const checkInvariants = (flags: string): Detector => async ({ program }) => {
  for (let seed = 1; seed <= 40; seed++) {
    const run = await runOf(program, `${seed}`, flags);
    if (kindsOf(run).includes("invariant-raft")) {
      return `seed ${seed}: ${run.explanation.join()}`;
    }
  }
  return undefined;
};

/** Checks the invariants after every event of runs with constant elections. */
const elections = checkInvariants(
  "--node-count 5 --rate 50 --time-limit 10 --latency 60 --p-duplicate 0.05 " +
    "--latency-dist exponential --nemesis partition,kill " +
    "--nemesis-interval 0.2 -- --election-timeout 60",
);
/** Checks the invariants in runs where old snapshots arrive late. */
const snapshots = checkInvariants(
  "--node-count 5 --rate 100 --time-limit 10 --latency 60 --p-loss 0.05 " +
    "--p-duplicate 0.1 --latency-dist exponential --nemesis partition,kill " +
    "--nemesis-interval 0.3 -- --election-timeout 100 --snapshot-every 5",
);
/**
 * Kills a server right after it grants a vote, then requests a second vote in
 * the same term.
 */
const askedTwice: Detector = async ({ program }) => {
  const cluster = new TestCluster((node) => program(node), {
    nodes: 3,
    latency: 10,
    disk: { diskLatency: 20 },
    args: ["--data-dir", "data"],
    log: () => {},
  });
  const granted: string[] = [];
  cluster.isLost = (_, dest, { type, granted: isGranted }) => {
    if (type === "voted" && isGranted === true) granted.push(dest);
    return true; // Drop all traffic, so that only the test talks to n0.
  };
  await cluster.pass(150); // Opening the disk takes up to four syncs.
  const ask = (candidate: string) =>
    cluster.send(
      candidate,
      "n0",
      JSON.stringify({ type: "vote", term: 7, pre: false, last: [0, 0] }),
    );
  ask("n1");
  for (let ms = 0; granted.length === 0 && ms < 1000; ms++) {
    await cluster.pass(1);
  }
  cluster.kill("n0");
  cluster.start("n0");
  await cluster.pass(150);
  ask("n2");
  await cluster.pass(150);
  assert.equal(granted[0], "n1");
  return granted.length > 1 ? `votes for ${granted.join(" and ")}` : undefined;
};

const remove = (id: string): string =>
  JSON.stringify({ type: "remove_member", node_id: id });

/**
 * Asks a leader to remove a server before it has committed an entry in its
 * term.
 */
const changedEarly: Detector = async ({ program }) => {
  const cluster = new TestCluster((node) => program(node), {
    nodes: 3,
    latency: 10,
    args: ["--data-dir", "data"],
    log: () => {},
  });
  let leader: string | undefined;
  let found: string | undefined;
  cluster.isLost = (src, _, { type, entries }) => {
    if (type !== "append") return type === "appended";
    leader = src;
    if (JSON.stringify(entries).includes("members")) found = `${src} changes`;
    return false;
  };
  for (let ms = 0; leader === undefined && ms < 5000; ms++) {
    await cluster.pass(1);
  }
  assert.ok(leader !== undefined);
  cluster.request(leader, remove(leader === "n2" ? "n0" : "n2"));
  await cluster.pass(200);
  return found;
};

/** Starts a cluster and waits until it has a leader. */
async function startWithLeader(
  program: LinKv,
  nodes: number,
): Promise<{ cluster: TestCluster; leader: string; others: string[] }> {
  const cluster = new TestCluster((node) => program(node), {
    nodes,
    latency: 10,
    seed: "led",
    args: ["--data-dir", "data", "--snapshot-every", "1"],
    log: () => {},
  });
  let leader = "";
  cluster.isLost = (src, _, { type }) => {
    if (type === "append") leader = src;
    return false;
  };
  await cluster.pass(4000);
  return { cluster, leader, others: cluster.ids.filter((id) => id !== leader) };
}

/** Asks a leader to remove two servers concurrently. */
const changedTwice: Detector = async ({ program }) => {
  // Remove the last two followers, because the leader can confirm its
  // leadership just as quickly without them.
  const { cluster, leader, others: [, , one, two] } = await startWithLeader(
    program,
    5,
  );
  const answers = [one, two].map((id) => cluster.request(leader, remove(id)));
  await cluster.pass(500);
  const types = answers.map(({ replies: [reply] }) => reply?.type);
  assert.ok(types.includes("remove_member_ok"), types.join());
  return types.includes("error") ? undefined : "two changes at a time";
};

/**
 * Pauses a leader during a membership change until another leader is elected.
 */
const changedLate: Detector = async ({ program }) => {
  const { cluster, leader, others: [one] } = await startWithLeader(program, 3);
  cluster.request(leader, remove(one));
  await cluster.pass(15); // The replies to its heartbeats are now in flight.
  cluster.pause(leader);
  await cluster.pass(4000);
  cluster.resume(leader);
  await cluster.pass(1000);
  return undefined; // The cluster throws if an invariant is violated.
};

/**
 * Removes two of four servers and kills all four. After a restart, the two
 * remaining members must form a quorum.
 */
const restarted: Detector = async ({ program }) => {
  const { cluster, leader, others: [one, two, three] } = await startWithLeader(
    program,
    4,
  );
  for (const id of [one, two]) {
    cluster.request(leader, remove(id));
    await cluster.pass(500);
  }
  const write = JSON.stringify({ type: "write", key: 1, value: 2 });
  cluster.request(leader, write);
  await cluster.pass(500);
  cluster.kill(...cluster.ids);
  cluster.start(leader);
  cluster.start(three);
  await cluster.pass(8000);
  const read = JSON.stringify({ type: "read", key: 1 });
  const { replies } = cluster.request(leader, read);
  await cluster.pass(500);
  return replies[0]?.value === 2 ? undefined : `${replies[0]?.text}`;
};

const compareTrace = (file: string): Detector => async ({ folder }) => {
  const text = await Deno.readTextFile(`${root}/tests/golden/${file}`);
  const played = await play(text.replace(
    /^cluster (\S+)/m,
    (_, path) => `cluster ${folder}/${path}`,
  ));
  const isSame = played.replace(`${folder}/`, "") === text;
  return isSame ? undefined : `the trace differs from ${file}`;
};

/** The check that detects each bug. */
const detectors: Readonly<Record<string, Detector>> = {
  "subtle-vote-before-sync": askedTwice,
  "subtle-vote-forgotten": askedTwice,
  "subtle-votes-twice": elections,
  "subtle-figure-8": compareTrace("raft_figure8.txt"),
  "subtle-late-append-truncates": elections,
  "subtle-conflict-ignored": elections,
  "subtle-pre-vote-counted": elections,
  "subtle-old-snapshot-installed": snapshots,
  "subtle-members-forgotten": restarted,
  "subtle-change-before-commit": changedEarly,
  "subtle-concurrent-changes": changedTwice,
  "subtle-change-after-deposal": changedLate,
  "subtle-removed-leader-stays": compareTrace("raft_members.txt"),
};

/**
 * Copies the sources that `lin_kv.ts` needs and plants `bug` in the copy, if
 * given.
 */
async function copyOf(bug?: Bug): Promise<Copy> {
  const folder = await Deno.makeTempDir({ prefix: "raft-" });
  for (const name of ["lib", "beyond"]) {
    cpSync(`${root}/${name}`, `${folder}/${name}`, { recursive: true });
  }
  if (bug !== undefined) {
    const path = `${folder}/${bug.file}`;
    await Deno.writeTextFile(path, mutate(await Deno.readTextFile(path), bug));
  }
  const { default: program }: { default: LinKv } = await import(
    `file://${folder}/beyond/lin_kv.ts`
  );
  return { folder, program };
}

/**
 * Checks whether a test cluster failed because a Raft invariant was violated.
 */
function isViolation(error: unknown): boolean {
  if (error instanceof Error) return isViolation(error.cause);
  return error instanceof Object && "kind" in error && error.kind === "raft";
}

async function detect(
  detector: Detector,
  bug?: Bug,
): Promise<string | undefined> {
  const copy = await copyOf(bug);
  try {
    return await detector(copy);
  } catch (error) {
    if (isViolation(error)) return `${error}`;
    throw error;
  } finally {
    await Deno.remove(copy.folder, { recursive: true });
  }
}

for (const bug of subtleRaftBugs) {
  Deno.test(
    `raft: a bug is detected when ${bug.bug}`,
    needs("slow"),
    async () => {
      assert.notEqual(await detect(detectors[bug.name], bug), undefined);
    },
  );
}

Deno.test(
  "raft: the detectors report nothing for the correct implementation",
  needs("slow"),
  async () => {
    const scenarios = [
      askedTwice,
      changedEarly,
      changedTwice,
      changedLate,
      restarted,
    ];
    const traces = ["raft_figure8.txt", "raft_members.txt"].map(compareTrace);
    for (const detector of [...scenarios, ...traces]) {
      assert.equal(await detect(detector), undefined);
    }
  },
);
