import assert from "node:assert/strict";
import { threadCpuUsage } from "node:process";
import { CpuMeter } from "../../runner/cpu_meter.ts";
import { folderWith } from "../../system/files.ts";
import { needs } from "../../system/requirements.ts";

function computeFor(microseconds: number): void {
  const used = (): number => threadCpuUsage().user + threadCpuUsage().system;
  for (const end = used() + microseconds; used() < end;);
}

Deno.test(
  "CPU meter: a test is charged with its own time, also in a thread that ran another module",
  needs("linux", "slow"),
  () => {
    const thread = Deno.readLinkSync("/proc/thread-self");
    using folder = folderWith({
      threads: `${thread} file:///a.ts\n${thread} file:///b.ts\n`,
    });
    const output = `${folder.path}/cpu.json`;
    {
      using meter = new CpuMeter(folder.path, output);
      meter.read("./a.ts => begins ... ok (1ms)");
      computeFor(400_000);
      meter.read("./a.ts => computes ... ok (400ms)");
      meter.read("./b.ts => rests ... ok (1ms)");
    }
    const { computes, rests } = Object.fromEntries(
      JSON.parse(Deno.readTextFileSync(output)),
    );
    assert.ok(rests < computes / 2, `${rests} s and ${computes} s`);
  },
);
