/**
 * Records what a nemesis does to the cluster, so that checks and explanations
 * understand a fault of any name.
 *
 * @module
 */
import { type History } from "@glomers/checkers/history";
import { DISTURBANCE } from "@glomers/checkers/run";
import { type KillKind, killMark } from "../disk/kill_kind.ts";
import { type Grudge, type GrudgeKind } from "../network/network.ts";
import { type Victim } from "./nemesis.ts";

/** Returns the value of the event that records a partition. */
export const blockedLinks = (grudge: Grudge): Record<string, string[]> =>
  Object.fromEntries([...grudge].map(([id, senders]) => [id, [...senders]]));

/** Returns a view of a cluster that adds each effect of one nemesis to the history. */
export function recordedVictim(
  victim: Required<Victim>,
  history: History,
  recordEffect: (
    f: string,
    value: unknown,
    marks?: { kind?: KillKind },
  ) => void,
): Required<Victim> {
  /** Checks whether the nemesis has just recorded an effect under its usual name. */
  const isAnnounced = (f: string): boolean =>
    history.at(-1)?.f === f && !history.at(-1)?.isEffect;
  const record: typeof recordEffect = (f, value, marks) => {
    if (!isAnnounced(f)) recordEffect(f, value, marks);
  };
  const partitions = new Set<GrudgeKind>();
  return {
    nodeIds: victim.nodeIds,
    nextKillKind: () => victim.nextKillKind(),
    killable: (ids) => victim.killable(ids),
    ask: (...args) => victim.ask(...args),
    after: (ms, callback) => victim.after(ms, callback),
    partition(grudge, kind = "partition") {
      const [start, stop] = [`start-${kind}`, `stop-${kind}`];
      if (partitions.delete(kind) && !isAnnounced(start)) record(stop, null);
      if (grudge.size > 0) {
        partitions.add(kind);
        record(start, blockedLinks(grudge));
      }
      victim.partition(grudge, kind);
    },
    kill(ids, kind: KillKind = victim.nextKillKind()) {
      record("kill", [...victim.killable(ids)], killMark(kind));
      victim.kill(ids, kind);
    },
    start() {
      record("start", victim.nodeIds);
      victim.start();
    },
    pause(ids) {
      record("pause", [...ids]);
      victim.pause(ids);
    },
    resume() {
      record("resume", victim.nodeIds);
      victim.resume();
    },
    disturb(disturbance) {
      record(DISTURBANCE, null);
      let hasStruck = false;
      return victim.disturb((src, dest) => {
        const fate = disturbance(src, dest);
        if (fate && !hasStruck) {
          hasStruck = true;
          record(DISTURBANCE, { src, dest });
        }
        return fate;
      });
    },
  };
}
