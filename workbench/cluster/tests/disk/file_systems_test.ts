import assert from "node:assert/strict";
import { DiskLog, string } from "@glomers/maelstrom";
import { Random } from "@glomers/common/random";
import { CallDelays } from "../../disk/call_delays.ts";
import { FILE_SYSTEMS, type FileSystem } from "../../disk/file_systems.ts";
import { SimulatedDisk } from "../../disk/simulated_disk.ts";
import { SimulatedFile } from "../../disk/simulated_file.ts";
import { SimulatedFolders } from "../../disk/simulated_folders.ts";
import { sized } from "@glomers/test-support";

const options = {
  diskLatency: 0,
  diskSize: Infinity,
  pCorrupt: 0,
  wipe: false,
};
const clock = { after: (_: number, callback: () => void) => callback() };
const format = { file: "log", owner: "n0", version: 1, record: string };

for (const fileSystem of FILE_SYSTEMS) {
  Deno.test(`file systems: a log keeps its synced records on ${fileSystem}`, async () => {
    let hasSeenHole = false;
    for (let seed = 0; seed < sized({ quick: 60, full: 300 }); seed++) {
      const random = new Random(`${seed}`);
      const disk = new SimulatedDisk(random, { ...options, fileSystem });
      const files = disk.open(clock);
      const records = [..."0123456789"].map((digit) =>
        digit.repeat(random.integer(600))
      );
      const log = new DiskLog(files, format);
      await log.open(records.slice(0, 3));
      for (const record of records.slice(3)) log.append([record]);
      disk.crash();
      hasSeenHole ||= (await files.read("log"))!.includes(0);
      const found = await new DiskLog(files, format).open();
      assert.deepEqual(found, {
        records: records.slice(0, Math.max(3, found.records.length)),
        isDamaged: false,
      });
    }
    assert.equal(hasSeenHole, fileSystem === "posix");
  });
}

for (const fileSystem of FILE_SYSTEMS) {
  Deno.test(`file systems: a power failure while a log writes its sync mark is no damage on ${fileSystem}`, async () => {
    for (let seed = 0; seed < sized({ quick: 30, full: 100 }); seed++) {
      const random = new Random(`${seed}`);
      const disk = new SimulatedDisk(random, { ...options, fileSystem });
      const files = disk.open(clock);
      const stalled = Promise.withResolvers<void>();
      const { overwrite } = disk.open({ after: () => stalled.resolve() });
      const log = new DiskLog({ ...files, overwrite }, format);
      await log.open();
      log.append(["synced"]);
      log.sync();
      await stalled.promise;
      log.append(["x".repeat(random.integer(600))]);
      disk.crash();
      const restarted = new DiskLog(files, { ...format, warn: assert.fail });
      const { records, isDamaged } = await restarted.open();
      assert.deepEqual([records[0], isDamaged], ["synced", false]);
    }
  });
}

Deno.test("file systems: a long burst of calls takes little time", () => {
  const delays = new CallDelays(new Random("a"));
  let now = 0;
  for (let call = 0; call < 100_000; call++) now += delays.draw(now);
  assert.ok(0 < now && now < 50, `${now} ms`);
});

/** Changes a synced file of 100 ones, and lists what power failures leave. */
function outcomesOf(
  fileSystem: FileSystem,
  change: (file: SimulatedFile, disk: SimulatedFolders) => void,
): Uint8Array[] {
  return Array.from({ length: 100 }, (_, seed) => {
    const disk = new SimulatedFolders(new Random(`${seed}`), {
      ...options,
      fileSystem,
    }, []);
    const file = new SimulatedFile();
    disk.root.entries.set("file", file);
    file.write(0, new Uint8Array(100).fill(1));
    file.sync();
    change(file, disk);
    disk.crash();
    return file.bytes;
  });
}

Deno.test("file systems: only posix leaves zeros or garbage, and only in an append", () => {
  for (const fileSystem of FILE_SYSTEMS) {
    const outcomes = outcomesOf(
      fileSystem,
      (file) => file.write(50, new Uint8Array(2000).fill(2)),
    );
    const hasGarbage = (bytes: Uint8Array) => bytes.some((byte) => byte > 2);
    const hasZeros = (bytes: Uint8Array) =>
      bytes.includes(0) && !hasGarbage(bytes);
    for (const isDamaged of [hasGarbage, hasZeros]) {
      assert.equal(outcomes.some(isDamaged), fileSystem === "posix");
      assert.ok(!outcomes.some((bytes) => isDamaged(bytes.subarray(0, 100))));
    }
  }
});

Deno.test("file systems: ext4 keeps a rewritten file once it is closed and a later name is durable", () => {
  const isKept = (fileSystem: FileSystem, omitted?: "close" | "sync") =>
    outcomesOf(fileSystem, (file, disk) => {
      file.resize(0);
      file.write(0, Uint8Array.of(2, 2));
      if (omitted !== "close") disk.close(file);
      disk.name({
        folder: disk.root,
        name: "done",
        entry: new SimulatedFile(),
      });
      if (omitted !== "sync") disk.beginSync(disk.root)();
    }).every((bytes) => `${bytes}` === "2,2");
  assert.deepEqual(FILE_SYSTEMS.filter((name) => isKept(name)), ["ext4"]);
  assert.ok(!isKept("ext4", "close"));
  assert.ok(!isKept("ext4", "sync"));
});
