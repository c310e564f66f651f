/**
 * Fills lin-kv with long logs, which would take too long to write by requests.
 *
 * @module
 */
import { type Cluster } from "@glomers/solutions/cluster";

const SEGMENT_SLOTS = 128;

/** Stores a value unless its key exists, and returns whether it did. */
function create({ linKv }: Cluster, key: string, value: unknown): boolean {
  const fields = { key, from: value, to: value, create_if_not_exists: true };
  return linKv.apply({ type: "cas", ...fields }).type === "cas_ok";
}

/** Stores the slots and segments of an earlier cluster of `kafka.ts`. */
export function storeKafkaLog(cluster: Cluster, slots: number): void {
  for (let i = 0; i < slots; i++) {
    const batch = (sends: number) => [
      "old",
      i + 1,
      Array(sends).fill(["old", 0]),
    ];
    create(cluster, `kafka/${i}`, ["old", [batch(1)]]);
    if ((i + 1) % SEGMENT_SLOTS > 0) continue;
    const segment = Math.floor(i / SEGMENT_SLOTS);
    create(cluster, `kafka/segment/${segment}`, [batch(SEGMENT_SLOTS)]);
  }
}

/** Appends slots to the log of a node of `broadcast.ts`. */
export function extendBroadcastLog(
  cluster: Cluster,
  id: string,
  slots: number,
): void {
  for (let i = 0, added = 0; added < slots; i++) {
    const slot = { by: "old", values: [`${id}/${added}`] };
    if (create(cluster, `broadcast/${id}/${i}`, slot)) added++;
  }
}
