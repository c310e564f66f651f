/**
 * Damages the data on a simulated disk, whether or not it was synced.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { type Rules, SECTOR } from "./file_systems.ts";
import { type SimulatedFile, sizeOf } from "./simulated_file.ts";

/**
 * Flips a random bit or zeroes a random sector in one of the files. The files
 * must contain at least one byte in total.
 */
export function corrupt(
  files: readonly SimulatedFile[],
  random: Random,
  { zeroesSectors }: Rules,
): void {
  let at = random.integer(sizeOf(files));
  const bit = random.integer(8);
  // A separate generator leaves the disk's other random choices unaffected.
  const isZeroed = zeroesSectors &&
    random.fork(`corruption/${at}/${bit}`).chance(1 / 2);
  for (const { bytes, length } of files) {
    if (at < length) {
      const sector = at - at % SECTOR;
      if (isZeroed) bytes.fill(0, sector, sector + SECTOR);
      else bytes[at] ^= 1 << bit;
      return;
    }
    at -= length;
  }
}
