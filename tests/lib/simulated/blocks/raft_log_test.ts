/** Tests how a Raft server recovers from the files on its disk. */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { type Disk, integer } from "@glomers/maelstrom";
import { RaftLog } from "@glomers/maelstrom/raft-log";
import { Random } from "@glomers/cluster";
import { SimulatedDisk } from "@glomers/cluster/components";
import { assertMentions, loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const perfect = {
  diskLatency: 1,
  diskSize: Infinity,
  pCorrupt: 0,
  wipe: false,
};
/** A clock whose timers fire immediately. */
const clock = {
  after: (_: number, callback: () => void) => queueMicrotask(callback),
};

type Files = Readonly<Record<string, Uint8Array>>;
const names = ["ballot", "log"];

async function diskWith(files: Files): Promise<Disk> {
  const disk = new SimulatedDisk(new Random(""), perfect).open(clock);
  for (const [name, bytes] of Object.entries(files)) {
    await disk.replace(name, bytes);
  }
  return disk;
}

async function filesOf(disk: Disk): Promise<Files> {
  const files: Record<string, Uint8Array> = {};
  for (const name of names) {
    const bytes = await disk.read(name);
    if (bytes) files[name] = bytes;
  }
  return files;
}

/**
 * Returns the files of a server that has voted and stored `entries` log
 * entries.
 */
async function savedFiles(entries: number): Promise<Files> {
  const disk = await diskWith({});
  const log = new RaftLog(integer);
  await log.open(disk, "n0");
  log.cast(3, "n1");
  for (let i = 1; i <= entries; i++) log.put(i, [{ term: 3, command: i }]);
  await log.saved();
  return await filesOf(disk);
}

/**
 * Asserts that opening the log fails repeatedly because of the file `culprit`
 * and leaves the disk unchanged. Returns the error message.
 */
async function assertOpenFails(
  files: Files,
  culprit: "ballot" | "log",
): Promise<string> {
  const disk = await diskWith(files);
  let message = "";
  for (let attempt = 0; attempt < 2; attempt++) {
    await assert.rejects(
      new RaftLog(integer).open(disk, "n0"),
      (error: Error) => {
        message = error.message;
        return error.name === "DiskError";
      },
    );
    assertMentions(message, culprit, "n0");
    assert.deepEqual(await filesOf(disk), files);
  }
  return message;
}

Deno.test(
  "raft log: a corrupted or truncated ballot always fails with the same message",
  needs("permissions"),
  async (t) => {
    const { ballot, log } = await savedFiles(2);
    const messages = new Set<string>();
    for (let bit = 0; bit < 8 * ballot.length; bit++) {
      const corrupted = ballot.slice();
      corrupted[bit >> 3] ^= 1 << (bit & 7);
      messages.add(await assertOpenFails({ ballot: corrupted, log }, "ballot"));
    }
    for (let length = 0; length < ballot.length; length++) {
      messages.add(
        await assertOpenFails(
          { ballot: ballot.slice(0, length), log },
          "ballot",
        ),
      );
    }
    await wording.assert(t, [...messages].join("\n"));
  },
);

Deno.test(
  "raft log: damage before the last entry fails without advice to discard the log",
  needs("permissions"),
  async (t) => {
    const { ballot, log } = await savedFiles(3);
    const text = new TextDecoder().decode(log);
    for (
      const [old, other] of [["owner", "Owner"], ['"index":2', '"index":9']]
    ) {
      const corrupted = new TextEncoder().encode(text.replace(old, other));
      await wording.assert(
        t,
        await assertOpenFails({ ballot, log: corrupted }, "log"),
      );
    }
    await wording.assert(
      t,
      await assertOpenFails({ ballot, log: new Uint8Array() }, "log"),
    );
  },
);

Deno.test(
  "raft log: a log without a ballot is rejected even if it has no entries",
  needs("permissions"),
  async (t) => {
    for (const entries of [0, 3]) {
      const { log } = await savedFiles(entries);
      await wording.assert(t, await assertOpenFails({ log }, "ballot"));
    }
  },
);

Deno.test(
  "raft log: a ballot with a term is rejected if the log is missing",
  needs("permissions"),
  async (t) => {
    const { ballot } = await savedFiles(3);
    await wording.assert(t, await assertOpenFails({ ballot }, "log"));
  },
);

Deno.test("raft log: a ballot with a vote is accepted with a log that has no entries", async () => {
  const log = new RaftLog(integer);
  assert.equal(
    await log.open(await diskWith(await savedFiles(0)), "n0"),
    false,
  );
  assert.deepEqual([log.term, log.vote, log.lives], [3, "n1", 2]);
});

Deno.test("raft log: a saved term survives a crash at any point", async () => {
  const lifetimes = fc.array(fc.nat(8), { minLength: 1, maxLength: 6 });
  const seen = { withoutLog: 0, withoutTerm: 0, withTerm: 0 };
  await fc.assert(
    fc.property(lifetimes, fc.string(), async (lifetimes, seed) => {
      const machine = new SimulatedDisk(new Random(seed), perfect);
      /** The latest term whose save completed before a crash. */
      let saved = 0;
      let term = 0;
      for (const steps of [...lifetimes, Infinity]) {
        const due: (() => void)[] = [];
        const disk = machine.open({
          after: (_, callback) => void due.push(callback),
        });
        let isAlive = true;
        const runServer = async () => {
          const { ballot, log: entries } = await filesOf(disk);
          if (ballot && !entries) seen.withoutLog++;
          const log = new RaftLog(integer);
          await log.open(disk, "n0");
          assert.ok(log.term >= saved && log.term <= term);
          seen[log.term > 0 ? "withTerm" : "withoutTerm"]++;
          log.cast(++term, "n0");
          log.put(log.last[0] + 1, [{ term, command: 1 }]);
          const castTerm = term;
          await log.saved();
          if (isAlive) saved = castTerm;
        };
        const running = runServer();
        for (let step = 0; step < Math.min(steps, 20); step++) {
          for (let i = 0; i < 20; i++) await Promise.resolve();
          due.shift()?.();
        }
        for (let i = 0; i < 20; i++) await Promise.resolve();
        isAlive = false;
        machine.crash();
        // A server that crashed during a disk operation waits forever.
        await Promise.race([running, Promise.resolve()]);
      }
      assert.equal(saved, term);
    }),
    { numRuns: 300 },
  );
  assert.ok(Math.min(...Object.values(seen)) > 0, JSON.stringify(seen));
});
