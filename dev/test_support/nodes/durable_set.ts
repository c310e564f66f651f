#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt --allow-read=data --allow-write=data
/** A single-node set that acknowledges an element once it is on disk. */
import { DiskLog, json, type Node, run } from "../../../lib/maelstrom.ts";

export default function durableSet(node: Node): void {
  /**
   * Enables a deliberate bug that acknowledges elements before they are synced.
   */
  const isHasty = node.flag("hasty");
  const disk = node.disk();
  const elements: unknown[] = [];
  let log: DiskLog<unknown> | undefined;

  node.onInit(async () => {
    if (disk === undefined) return;
    const options = { file: "set", owner: node.id, version: 1, record: json };
    log = new DiskLog(disk, options);
    for (const element of (await log.open()).records) elements.push(element);
  });

  node.serve("g-set", {
    async add({ element }) {
      log?.append([element]);
      if (!isHasty) await log?.sync();
      elements.push(element);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: elements }),
  });
}

if (import.meta.main) await run(durableSet);
