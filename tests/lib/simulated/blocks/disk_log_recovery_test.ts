/** Opens a log after damage to each sector, at each step of its history. */
import assert from "node:assert/strict";
import { type Disk, DiskError, DiskLog, string } from "@glomers/maelstrom";
import { Random } from "@glomers/cluster";
import { assertMentions } from "@glomers/test-support";
import { inFormat1 } from "./log_format_1.ts";

const SECTOR = 512;
type Files = Readonly<Record<string, Uint8Array>>;

interface State {
  readonly files: Files;
  /** The number of bytes of the log that a power failure preserves. */
  readonly synced: number;
  /** The number of records that were reported as durable. */
  readonly acknowledged: number;
}

/** A disk with one log, which remembers every state that it has been in. */
class RecordingDisk implements Disk {
  readonly states: State[];
  readonly warnings: string[] = [];
  readonly log = new DiskLog(this, {
    file: "log",
    owner: "n0",
    version: 1,
    record: string,
    warn: (text) => void this.warnings.push(text),
  });

  constructor(files: Files) {
    this.states = [{ files, synced: 0, acknowledged: 0 }];
  }

  get files(): Files {
    return this.states[this.states.length - 1].files;
  }

  change(changes: Partial<State>): void {
    this.states.push({ ...this.states[this.states.length - 1], ...changes });
  }

  read(file: string): Promise<Uint8Array | undefined> {
    return Promise.resolve(this.files[file]);
  }

  append(file: string, bytes: Uint8Array): void {
    const joined = new Uint8Array([...this.files[file], ...bytes]);
    this.change({ files: { ...this.files, [file]: joined } });
  }

  async sync(file: string): Promise<void> {
    const synced = this.files[file].length;
    await Promise.resolve();
    this.change({ synced });
  }

  async replace(file: string, bytes: Uint8Array): Promise<void> {
    await Promise.resolve();
    const files = { ...this.files, [file]: bytes };
    this.change(file === "log" ? { files, synced: bytes.length } : { files });
  }
}

const open = (files: Files) => new RecordingDisk(files).log.open();

/** Records of several sizes, whose text looks like the lines of a log. */
const RECORDS = Array.from(
  { length: 12 },
  (_, i) =>
    new TextDecoder().decode(inFormat1("n0", ["é".repeat(i % 4 * 90), i])),
);

/** Returns the states of a log during appends, syncs and a rewrite. */
async function history(): Promise<State[]> {
  const disk = new RecordingDisk({});
  const { log } = disk;
  await log.open();
  for (let i = 0; i < RECORDS.length; i += 3) {
    log.append(RECORDS.slice(i, i + 2));
    const synced = log.sync();
    await Promise.resolve(); // The sync has begun, and misses the next record.
    log.append([RECORDS[i + 2]]);
    await synced;
    disk.change({ acknowledged: i + 2 });
    await (i === 3 ? log.rewrite(RECORDS.slice(0, i + 3)) : log.sync());
    disk.change({ acknowledged: i + 3 });
  }
  return disk.states.slice(1);
}

/** Yields copies of a file with each sector from `start` on lost in each way. */
function* damaged(bytes: Uint8Array, start = 0): Generator<Uint8Array> {
  const random = new Random("garbage");
  const firstRecord = bytes.indexOf(10) + 1;
  while (start < bytes.length) {
    const end = start - start % SECTOR + SECTOR;
    const filled = (byteAt: (offset: number) => number) =>
      bytes.map((byte, i) => start <= i && i < end ? byteAt(i - start) : byte);
    yield filled(() => 0);
    yield filled(() => random.integer(256));
    yield filled((offset) => bytes[firstRecord + offset]);
    yield bytes.slice().fill(0, start);
    yield bytes.slice(0, start);
    start = end;
  }
}

Deno.test("disk log: any bytes in any unsynced sector are harmless", async () => {
  for (const { files, synced, acknowledged } of await history()) {
    for (const log of [files.log, ...damaged(files.log, synced)]) {
      const { records, isDamaged } = await open({ ...files, log });
      assert.equal(isDamaged, false);
      const count = Math.max(acknowledged, records.length);
      assert.deepEqual(records, RECORDS.slice(0, count));
    }
  }
});

Deno.test("disk log: no damaged sector loses an acknowledged record silently", async () => {
  const outcomes = new Set<string>();
  for (const { files, acknowledged } of await history()) {
    for (const [name, intact] of Object.entries(files)) {
      for (const bytes of damaged(intact)) {
        const disk = new RecordingDisk({ ...files, [name]: bytes });
        const found = await disk.log.open().catch((error) => {
          assert.ok(error instanceof DiskError);
          assert.equal(disk.states.length, 1); // Nothing was written.
        });
        outcomes.add(!found ? "error" : found.isDamaged ? "damaged" : "whole");
        if (!found) continue;
        const { records, isDamaged, isUncertain } = found;
        assert.deepEqual(records, RECORDS.slice(0, records.length));
        if (records.length >= acknowledged) continue;
        assert.ok(isDamaged && !isUncertain && disk.warnings.length > 0);
        // A crash during the recovery must not hide the loss.
        for (const { files } of disk.states) {
          assert.deepEqual(await open(files), found);
        }
      }
    }
  }
  assert.deepEqual(outcomes, new Set(["error", "damaged", "whole"]));
});

Deno.test("disk log: stale sectors do not revive the records before a rewrite", async () => {
  const disk = new RecordingDisk({});
  await disk.log.open(["deleted"]);
  const { log } = disk.files;
  await disk.log.rewrite([]);
  disk.append("log", log.subarray(log.indexOf(10) + 1));
  assert.deepEqual(await open(disk.files), { records: [], isDamaged: false });
});

Deno.test("disk log: an outdated copy is damaged, but a deleted log starts empty", async () => {
  const states = await history();
  const { log: _, ...others } = states[states.length - 1].files;
  assert.ok((await open({ ...others, log: states[0].files.log })).isDamaged);
  const disk = new RecordingDisk(others);
  await disk.log.open();
  for (const { files } of disk.states) {
    assert.deepEqual(await open(files), { records: [], isDamaged: false });
  }
});

Deno.test("disk log: format 1 opens whole after a crash at any step of its migration", async () => {
  const disk = new RecordingDisk({ log: inFormat1("n0", RECORDS) });
  await disk.log.open();
  for (const { files } of disk.states) {
    assert.deepEqual(await open(files), { records: RECORDS, isDamaged: false });
  }
  const log = disk.files.log.slice().fill(0, SECTOR, 2 * SECTOR);
  await assert.rejects(open({ ...disk.files, log }), DiskError);
});

Deno.test("disk log: the bytes from a hole in format 1 on are kept and reported", async () => {
  const intact = inFormat1("n0", RECORDS);
  for (let at = SECTOR; at < intact.length; at += SECTOR) {
    const log = intact.slice().fill(0, at, at + SECTOR);
    const disk = new RecordingDisk({ log });
    const found = await disk.log.open();
    assert.ok(found.isDamaged && found.isUncertain);
    assertMentions(disk.warnings.join(), "n0", "log.discarded");
    const discarded = log.slice(inFormat1("n0", found.records).length);
    for (const { files } of disk.states) {
      const restarted = new RecordingDisk(files);
      assert.deepEqual(await restarted.log.open(), found);
      assert.deepEqual(restarted.files["log.discarded"], discarded);
    }
  }
});

Deno.test("disk log: a flipped bit in format 1 is not taken for a power failure", async () => {
  const intact = inFormat1("n0", ["a b"]);
  for (let bit = 8 * (intact.indexOf(10) + 1); bit < 8 * intact.length; bit++) {
    const log = intact.slice();
    log[bit >> 3] ^= 1 << (bit & 7);
    assert.deepEqual(await open({ log }), { records: [], isDamaged: true });
  }
});

Deno.test("disk log: at most 1 MiB of discarded bytes is kept", async () => {
  const log = inFormat1("n0", ["x".repeat(2 ** 20)]).fill(0, SECTOR);
  const disk = new RecordingDisk({ log });
  await disk.log.open();
  assert.equal(disk.files["log.discarded"].length, 2 ** 20);
});
