/**
 * Verifies the table of servers in docs/live_databases.md against the servers that
 * `.ci/databases` has started. The argument is a folder for the stored runs.
 *
 * @module
 */
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { env } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../", import.meta.url));
const [folder] = Deno.args;
const databaseUrl = env.GLOMERS_DATABASE_URL ??
  assert.fail("Run .ci/databases.");
const { password } = new URL(databaseUrl);
const etcdMembers = `${env.GLOMERS_ETCD_URLS}`.split(",");

const POSTGRES = [
  ..."-w txn-list-append --node-count 1 --concurrency 10 --rate 1000".split(
    " ",
  ),
  `--bin=${root}examples/postgres.ts`,
];
const ETCD = [
  ..."-w lin-kv --node-count 3 --concurrency 6 --rate 300".split(" "),
  `--bin=${root}examples/etcd.ts`,
];
const PAUSES = [
  `--nemesis=${root}examples/shell_fault.ts`,
  "--nemesis-interval=1",
];
/** The lengths of successive attempts, in seconds. */
const TIME_LIMITS = [3, 6, 12, 24];
/** The time that etcd has to recover between two runs, in ms. */
const RECOVERY_TIMEOUT = 60_000;

/** The fields of `--json` that the checks use. */
interface Verdict {
  readonly valid: boolean | "unknown";
  readonly kinds: readonly string[];
  readonly missingFaults?: readonly string[];
  readonly notes: readonly string[];
  readonly stories?: readonly {
    readonly called?: string;
    readonly meaning: string;
  }[];
  readonly results: string;
}

function execute(
  [program, ...args]: string[],
  variables: Record<string, string> = {},
): SpawnSyncReturns<string> {
  return spawnSync(program, args, {
    cwd: folder,
    env: { ...env, ...variables },
    encoding: "utf8",
    maxBuffer: Infinity,
  });
}

/** Waits until every member has recovered from the pauses of earlier runs. */
async function waitForEtcd(): Promise<void> {
  const deadline = Date.now() + RECOVERY_TIMEOUT;
  for (const member of etcdMembers) {
    while (true) {
      const response = await fetch(`${member}/health`, {
        signal: AbortSignal.timeout(RECOVERY_TIMEOUT),
      });
      const health = await response.text();
      if (response.ok) break;
      assert.ok(Date.now() < deadline, `${member} did not recover: ${health}`);
      await sleep(200);
    }
  }
}

/**
 * Repeats a test until its verdict is the expected one, because a busy machine
 * may do too little in a short run. `isExpected` throws for a wrong verdict,
 * which is therefore never retried.
 */
async function testUntil(
  flags: string[],
  isExpected: (verdict: Verdict) => boolean,
): Promise<void> {
  let output = "";
  for (const seconds of TIME_LIMITS) {
    await waitForEtcd();
    const { stdout, stderr } = execute(
      [`${root}run.sh`, "test", "--json", `--time-limit=${seconds}`, ...flags],
    );
    output = stderr + stdout.slice(0, 2000);
    assert.ok(!(stdout + stderr).includes(password));
    assert.notEqual(stdout, "", stderr);
    if (isExpected(JSON.parse(stdout))) return;
  }
  assert.fail(output);
}

/** Accepts a valid run without notes, such as those about a weak test. */
function isValid({ valid, kinds, notes, missingFaults }: Verdict): boolean {
  assert.notEqual(valid, false, `found ${kinds}`);
  return valid === true && notes.length === 0 && !missingFaults;
}

const finds = (name: string) => ({ stories = [] }: Verdict): boolean =>
  stories.some(({ called, meaning }) =>
    called === name || meaning.toLowerCase().startsWith(name)
  );

/** Expects an anomaly in a history that nevertheless satisfies `model`. */
async function expectAnomaly(
  level: string,
  name: string,
  model: string,
): Promise<void> {
  const flags = [...POSTGRES, "--consistency-models=serializable", "--", level];
  await testUntil(flags, (verdict) => {
    const { status, stdout, stderr } = execute([
      `${root}run.sh`,
      "check",
      `${verdict.results}/history.jsonl`,
      `--consistency-models=${model}`,
    ]);
    assert.notEqual(status, 1, stdout + stderr);
    return status === 0 && finds(name)(verdict);
  });
}

function expectRefusal(
  flags: string[],
  variables: Record<string, string>,
  reason: RegExp,
): void {
  const { status, stderr } = execute(
    [`${root}run.sh`, "test", ...flags, "--", "serializable"],
    variables,
  );
  assert.equal(status, 2, stderr);
  assert.match(stderr, reason);
  assert.ok(!stderr.includes(password));
}

function sql(statement: string): string {
  const { status, stdout, stderr } = execute([
    "psql",
    "-XAtc",
    statement,
    databaseUrl,
  ]);
  assert.equal(status, 0, stderr);
  return stdout.trim();
}

async function etcd(
  method: string,
  request: object,
): Promise<{ count?: string }> {
  const response = await fetch(`${etcdMembers[0]}/v3/kv/${method}`, {
    method: "POST",
    body: JSON.stringify(request),
  });
  assert.ok(response.ok, response.statusText);
  return await response.json();
}

const checks: Record<string, () => void | Promise<void>> = {
  async "read committed has lost updates"() {
    await expectAnomaly("read-committed", "lost update", "read-committed");
  },
  async "repeatable read has write skew and nothing worse"() {
    await expectAnomaly("repeatable-read", "write skew", "snapshot-isolation");
  },
  async "serializable is valid, and the runs drop only their own tables"() {
    sql("CREATE TABLE glomers_other (k INT)");
    await testUntil([
      ...POSTGRES,
      "--consistency-models=serializable",
      "--",
      "serializable",
    ], isValid);
    const tables =
      "SELECT tablename FROM pg_tables WHERE schemaname = 'public'";
    assert.equal(sql(tables), "glomers_other");
  },
  async "a run deletes only its own keys from etcd"() {
    await etcd("put", { key: btoa("glomers_other") });
    await testUntil([...ETCD, "--", "linearizable"], isValid);
    const everything = { key: btoa("\0"), range_end: btoa("\0") };
    assert.equal((await etcd("range", everything)).count, "1");
  },
  async "etcd is valid with paused members"() {
    await testUntil([...ETCD, ...PAUSES, "--", "linearizable"], (verdict) => {
      // The node in front of a paused member is running, so it has an outage.
      const notes = verdict.notes.filter((note) =>
        !note.startsWith("The longest outage")
      );
      return isValid({ ...verdict, notes });
    });
  },
  async "etcd's serializable reads are stale"() {
    await testUntil(
      [...ETCD, ...PAUSES, "--", "serializable"],
      finds("stale read"),
    );
  },
  "an unreachable server gives exit code 2"() {
    const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const address = `127.0.0.1:${listener.addr.port}`;
    listener.close();
    const variables = {
      GLOMERS_DATABASE_URL: `postgres://glomers:${password}@${address}/none`,
      GLOMERS_ETCD_URLS: `http://${address}`,
    };
    expectRefusal(POSTGRES, variables, /refused/i);
    expectRefusal(ETCD, variables, /refused/i);
  },
  "the password is neither printed nor stored"() {
    const malformed = { GLOMERS_DATABASE_URL: `postgres://me:${password}@[` };
    expectRefusal(POSTGRES, malformed, /GLOMERS_DATABASE_URL/);
    const { status, stdout } = execute(["grep", "-rlF", password, "store"]);
    assert.equal(status, 1, stdout);
  },
};

let failed = 0;
for (const [name, check] of Object.entries(checks)) {
  try {
    await check();
    console.log(`ok: ${name}`);
  } catch (error) {
    failed++;
    console.log(`FAILED: ${name}`, error);
  }
}
console.log(`${Object.keys(checks).length - failed} passed, ${failed} failed`);
Deno.exitCode = failed === 0 ? 0 : 1;
