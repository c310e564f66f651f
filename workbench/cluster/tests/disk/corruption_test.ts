import assert from "node:assert/strict";
import { Random } from "@glomers/common/random";
import { corrupt } from "../../disk/corruption.ts";
import { type FileSystem, rulesOf } from "../../disk/file_systems.ts";
import { SimulatedFile } from "../../disk/simulated_file.ts";

/** Returns the kinds of damage that many seeds do to a file of 700 bytes. */
function damageUnder(fileSystem: FileSystem): Set<string> {
  return new Set(Array.from({ length: 100 }, (_, seed) => {
    const file = new SimulatedFile();
    file.write(0, new Uint8Array(700).fill(0xff));
    corrupt([file], new Random(`${seed}`), rulesOf({ fileSystem }));
    const { bytes } = file;
    return bytes.includes(0)
      ? `zeros ${bytes.indexOf(0)}-${bytes.lastIndexOf(0)}`
      : `${bytes.filter((byte) => byte !== 0xff).length} byte`;
  }));
}

Deno.test("corruption: any sector may be zeroed, except under ordered", () => {
  const all = new Set(["1 byte", "zeros 0-511", "zeros 512-699"]);
  assert.deepEqual(damageUnder("posix"), all);
  assert.deepEqual(damageUnder("ext4"), all);
  assert.deepEqual(damageUnder("ordered"), new Set(["1 byte"]));
});
