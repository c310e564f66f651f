import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import {
  type Disk,
  DiskError,
  DiskLog,
  type Found,
  json,
  string,
} from "@glomers/maelstrom";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

/** An in-memory disk whose files the tests can inspect and modify. */
class MemoryDisk implements Disk {
  readonly files = new Map<string, Uint8Array>();
  readonly done: string[] = [];

  read = (file: string) => Promise.resolve(this.files.get(file));
  append(file: string, bytes: Uint8Array) {
    if (bytes.length > 0) this.done.push("append");
    this.files.set(
      file,
      new Uint8Array([...this.files.get(file) ?? [], ...bytes]),
    );
  }
  sync = async () => {
    await Promise.resolve();
    this.done.push("sync");
  };
  replace = async (file: string, bytes: Uint8Array) => {
    await Promise.resolve();
    this.done.push(file === "log" ? "replace" : "mark");
    this.files.set(file, bytes);
  };

  get log(): Uint8Array {
    return this.files.get("log") ?? new Uint8Array();
  }
  set log(bytes: Uint8Array) {
    this.files.set("log", bytes);
  }
  get text(): string {
    return new TextDecoder().decode(this.log);
  }
}

const options = {
  file: "log",
  owner: "n1",
  version: 1,
  record: json,
  warn: () => {},
};
const open = (disk: Disk, changed: Partial<typeof options> = {}) =>
  new DiskLog(disk, { ...options, ...changed }).open();

async function diskWith(...records: unknown[]): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const log = new DiskLog(disk, options);
  await log.open();
  log.append(records);
  await log.sync();
  assert.equal(log.length, disk.log.length);
  return disk;
}

Deno.test("disk log: appended records are read back in order", async () => {
  const records = [1, "two\nlines", { three: [3] }, 12345678901234567890n];
  const disk = await diskWith(...records);
  assert.deepEqual(await open(disk), { records, isDamaged: false });
});

Deno.test("disk log: an interrupted write preserves the earlier records", async () => {
  const { log } = await diskWith("a", "b", "c");
  const header = log.indexOf(10) + 1;
  for (let size = header; size <= log.length; size++) {
    const disk = await diskWith();
    disk.log = log.slice(0, size);
    const { records, isDamaged } = await open(disk);
    assert.equal(isDamaged, false);
    assert.deepEqual(records, ["a", "b", "c"].slice(0, records.length));
    const again = await open(disk);
    assert.deepEqual(again.records, records); // The partial record is gone.
  }
});

Deno.test("disk log: any flipped bit is detected", async () => {
  const records = ["a", "bb", "ccc"];
  const { log } = await diskWith(...records);
  const bits = fc.integer({ min: 0, max: 8 * log.length - 1 });
  await fc.assert(fc.asyncProperty(bits, async (bit) => {
    const disk = new MemoryDisk();
    disk.log = log.slice();
    disk.log[bit >> 3] ^= 1 << (bit & 7);
    const before = disk.log.slice();
    let found: Found<unknown>;
    try {
      found = await open(disk);
    } catch (error) {
      assert.ok(error instanceof DiskError);
      assert.deepEqual(disk.log, before); // nothing was changed
      return;
    }
    assert.equal(found.isDamaged, true);
    // A corrupted newline also invalidates the preceding record.
    const left = found.records.length;
    assert.ok(left === 1 || left === 2);
    assert.deepEqual(found.records, records.slice(0, left));
  }));
});

Deno.test("disk log: damage before the last record is an error", async (t) => {
  const disk = await diskWith("a", "b", "c");
  disk.log = new TextEncoder().encode(disk.text.replace('"b"', '"x"'));
  await wording.rejects(t, open(disk), DiskError);
});

Deno.test("disk log: a file with the wrong owner, version or format is rejected and left unchanged", async (t) => {
  const disk = await diskWith("a");
  const before = disk.log.slice();
  await wording.rejects(t, open(disk, { owner: "n2" }), DiskError);
  await wording.rejects(t, open(disk, { version: 2 }), DiskError);
  const numbers = new DiskLog(disk, { ...options, record: string });
  assert.deepEqual((await numbers.open()).records, ["a"]);
  assert.deepEqual(disk.log, before);
  disk.log = new TextEncoder().encode("hello\n");
  await wording.rejects(t, open(disk), DiskError);
  assert.equal(disk.text, "hello\n");
});

Deno.test("disk log: records of the wrong shape are rejected", async (t) => {
  const disk = await diskWith(1);
  const log = new DiskLog(disk, { ...options, record: string });
  await wording.rejects(t, log.open(), DiskError);
});

Deno.test("disk log: calls to sync during a sync share the next one", async () => {
  const disk = await diskWith();
  const log = new DiskLog(disk, options);
  await log.open();
  disk.done.length = 0;
  log.append([1]);
  const first = log.sync();
  await Promise.resolve(); // The first sync is now in progress.
  log.append([2]);
  const second = log.sync();
  log.append([3]);
  assert.equal(log.sync(), second);
  await Promise.all([first, second]);
  assert.deepEqual(disk.done, [
    "append",
    "append",
    "append",
    "sync",
    "mark",
    "sync",
    "mark",
  ]);
});

Deno.test("disk log: records appended during a rewrite follow the rewritten records", async () => {
  const disk = await diskWith("old");
  const log = new DiskLog(disk, options);
  await log.open();
  log.append(["older"]);
  const early = log.sync();
  const rewritten = log.rewrite(["new"]);
  log.append(["next"]);
  disk.done.length = 0;
  const late = log.sync();
  assert.notEqual(early, late);
  await late;
  assert.deepEqual(disk.done, [
    "sync",
    "mark",
    "replace",
    "append",
    "sync",
    "mark",
  ]);
  await rewritten;
  assert.deepEqual((await open(disk)).records, ["new", "next"]);
  assert.equal(log.length, disk.log.length);
});

Deno.test("disk log: a second rewrite replaces the first rewrite and the appends since then", async () => {
  const disk = await diskWith("old");
  const log = new DiskLog(disk, options);
  await log.open();
  log.rewrite(["a"]);
  log.append(["b"]);
  await log.rewrite(["c"]);
  log.append(["d"]);
  assert.deepEqual((await open(disk)).records, ["c", "d"]);
});

Deno.test("disk log: records appended during a rewrite are synced", async () => {
  const disk = await diskWith("old");
  const log = new DiskLog(disk, options);
  await log.open();
  disk.done.length = 0;
  log.rewrite(["new"]);
  log.append(["next"]);
  await log.sync();
  assert.deepEqual(disk.done, ["replace", "append", "sync", "mark"]);
});

Deno.test("disk log: damage is reported on every open until the log is repaired", async () => {
  const disk = await diskWith("a", "b");
  disk.log = new TextEncoder().encode(disk.text.replace('"b"', '"x"'));
  for (let incarnation = 0; incarnation < 3; incarnation++) {
    const log = new DiskLog(disk, options);
    assert.deepEqual(await log.open(), { records: ["a"], isDamaged: true });
    if (incarnation === 1) await log.rewrite(["a"]); // A compaction is not a repair.
    if (incarnation === 2) await log.repair(["a", "b"]);
  }
  const records = ["a", "b"];
  assert.deepEqual(await open(disk), { records, isDamaged: false });
});
