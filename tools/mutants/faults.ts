/**
 * Fault flags of `simulate` that several mutants share.
 *
 * @module
 */

export const loss = "--p-loss 0.05 --p-duplicate 0.05";
export const slow = "--latency 20 --latency-dist exponential";
export const all =
  `--nemesis partition,pause,kill --nemesis-interval 4 ${loss} ` +
  `${slow} --time-limit 20`;
/** Flags under which messages arrive after their sender has restarted. */
export const late = "--nemesis kill --nemesis-interval 0.5 --latency 400 " +
  "--latency-dist exponential --time-limit 20";
export const noKills = all.replace(",kill", "");
/**
 * Flags for detecting liveness bugs, in which clients are still not served
 * after the faults have ended.
 */
export const recovery = "--latency 20 --time-limit 20 --nemesis-interval 4 " +
  "--recovers-within 5";
