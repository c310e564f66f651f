/**
 * The rules by which the simulated file systems lose data. They follow Pillai
 * et al., "All File Systems Are Not Created Equal" (OSDI 2014), `fsync(2)`,
 * `msync(2)`, `open(2)` and `ext4(5)`. All hosts use this table.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";

/** The unit that a disk overwrites either completely or not at all. */
export const SECTOR = 512;

export const FILE_SYSTEMS = ["posix", "ext4", "ordered"] as const;

/** The name of a set of rules for power failures. */
export type FileSystem = "posix" | "ext4" | "ordered";

/** Each rule, and the file systems that follow it. */
const RULES = {
  /**
   * A write never survives without the earlier writes to its file. Otherwise,
   * sectors are independent, and the sync of a range covers only that range.
   */
  ordersWrites: ["ordered"],
  /**
   * A file grows only after the new bytes have reached the disk. Otherwise, it
   * may have zeros or garbage in their place.
   */
  ordersAppends: ["ext4", "ordered"],
  /** A change to a folder never survives without all earlier ones. */
  ordersNames: ["ext4", "ordered"],
  /** The sync of a file commits the journal that holds its name and size. */
  fileSyncCommitsJournal: ["ext4"],
  /**
   * A rename over a file survives only with the content. So does any change to
   * a folder after a file was emptied, rewritten and closed (`auto_da_alloc`).
   */
  flushesBeforeReplacing: ["ext4"],
  /** A call that changes the disk takes time, so a kill can follow it. */
  callsTakeTime: ["posix", "ext4"],
  /** Corruption zeroes a sector as often as it flips a bit. */
  zeroesSectors: ["posix", "ext4"],
  /**
   * The hosts take the shortcuts on which stored replay commands depend. In
   * WebAssembly, the sync of a file covers its name. In an executable, a
   * deletion syncs all names, and bytes of unknown origin count as synced.
   */
  hasHostShortcuts: ["ordered"],
} satisfies Record<string, readonly FileSystem[]>;

export type Rules = Readonly<Record<keyof typeof RULES, boolean>>;

/** The options that decide what a power failure discards. */
export interface FileSystemOptions {
  /** The rules for power failures. @default "ordered" */
  readonly fileSystem?: FileSystem;
  /**
   * A number that selects other losses for the same seed, under `posix` and
   * `ext4`. @default 0
   */
  readonly lossVariant?: number;
}

export function rulesOf({ fileSystem = "ordered" }: FileSystemOptions): Rules {
  return Object.fromEntries(
    Object.entries<readonly FileSystem[]>(RULES)
      .map(([rule, followers]) => [rule, followers.includes(fileSystem)]),
  ) as Rules;
}

/**
 * Returns the generator for a disk's losses. It is separate from that of the
 * latencies, so that `posix` and `ext4` give a run the same timing.
 */
export function lossRandom(random: Random, options: FileSystemOptions): Random {
  return rulesOf(options).hasHostShortcuts
    ? random
    : random.fork(`losses/${options.lossVariant ?? 0}`);
}
