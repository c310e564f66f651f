/**
 * Splits a search among machines, and merges the results.
 *
 * @module
 */
export { detectShard, schedulers } from "../shards/auto_shard.ts";
export { differenceBetween } from "../shards/compare_shards.ts";
export { digestOf, originOf } from "../shards/origin.ts";
export { relocateReplay } from "../shards/relocate_replay.ts";
export {
  inShard,
  lacksSchedule,
  type Shard,
  sizeOf,
  Tally,
  type TallyFile,
} from "../shards/tally.ts";
