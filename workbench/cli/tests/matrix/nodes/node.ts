/** An echo node with one of the behaviors of ../behaviors.ts. */
import process from "node:process";
import { type Disk, DiskError, type Node } from "glomers";

const BEHAVIOR: string = "correct";
const RECORD = new TextEncoder().encode("one record");

function fail(): never {
  throw new Error("planted");
}

if (BEHAVIOR === "throw-on-load") fail();

async function openState(disk: Disk): Promise<void> {
  const stored = await disk.read("state");
  if (stored === undefined) return await disk.replace("state", RECORD);
  if (stored.join() !== RECORD.join() || BEHAVIOR === "stop-on-intact-disk") {
    throw new DiskError("planted");
  }
}

async function appendRecord(disk: Disk): Promise<void> {
  try {
    disk.append("log", RECORD);
    await disk.sync("log");
  } catch (cause) {
    throw new DiskError("planted", { cause });
  }
}

export default function program(node: Node): void {
  const disk = node.disk();
  const decided = new Map<string, number>();
  let requests = 0;
  node.reveal("decided", decided);

  node.onInit(async () => {
    if (BEHAVIOR === "throw-on-init") fail();
    if (disk) await openState(disk);
  });

  node.serve("echo", {
    async echo({ echo }) {
      if (BEHAVIOR === "exit") Deno.exit(0);
      if (BEHAVIOR === "hang") await new Promise(() => {});
      if (BEHAVIOR === "print-garbage") process.stdout.write("planted\n");
      if (BEHAVIOR === "throw-in-background") setTimeout(fail);
      if (BEHAVIOR === "stop-on-full-disk" && disk) await appendRecord(disk);
      if (BEHAVIOR === "break-invariant") decided.set("planted", ++requests);
      if (BEHAVIOR === "throw-on-request") fail();
      return { type: "echo_ok", echo };
    },
  });
}
