import assert from "node:assert/strict";
import { DiskLog, string } from "@glomers/maelstrom";
import { Random } from "@glomers/common/random";
import { CallDelays } from "../../disk/call_delays.ts";
import { FILE_SYSTEMS } from "../../disk/file_systems.ts";
import { SimulatedDisk } from "../../disk/simulated_disk.ts";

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
    for (let seed = 0; seed < 300; seed++) {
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

Deno.test("file systems: a long burst of calls takes little time", () => {
  const delays = new CallDelays(new Random("a"));
  let now = 0;
  for (let call = 0; call < 100_000; call++) now += delays.draw(now);
  assert.ok(0 < now && now < 50, `${now} ms`);
});
