/**
 * Measures how often a real process answers a read before it has handled the
 * broadcast that directly preceded it. The node runs alone and idles between the
 * pairs, as it does under fly.io's load. Run this on an idle machine.
 *
 * @module
 */
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { linesOf } from "@glomers/common";

const PAIRS = 1000;
/** The time between two pairs, in ms. */
const PAUSE = 20;

const [command, ...args] = Deno.args;
if (command === undefined) {
  console.error(
    "Usage: deno task tool dev/tools/reference/overtaking.ts NODE [ARGUMENTS]",
  );
  Deno.exit(2);
}

const node = spawn(command, args, { stdio: "pipe" });
node.stderr.resume();
const lines = linesOf(node.stdout);
let lastId = 0;

/** Writes a request by itself, as Maelstrom does, and returns its ID. */
function send(request: object): number {
  const body = { ...request, msg_id: ++lastId };
  node.stdin.write(`${JSON.stringify({ src: "c1", dest: "n0", body })}\n`);
  return lastId;
}

async function replyTo(id: number): Promise<{ messages?: number[] }> {
  for (;;) {
    const { done, value } = await lines.next();
    if (done) throw new Error(`${command} exited without answering a request`);
    const { body } = JSON.parse(value);
    if (body.in_reply_to === id) return body;
  }
}

await replyTo(send({ type: "init", node_id: "n0", node_ids: ["n0"] }));
await replyTo(send({ type: "topology", topology: { n0: [] } }));
let overtaken = 0;
for (let message = 0; message < PAIRS; message++) {
  await sleep(PAUSE);
  send({ type: "broadcast", message });
  const { messages } = await replyTo(send({ type: "read" }));
  if (!messages?.includes(message)) overtaken++;
}
node.kill();
console.log(
  `The read overtook the broadcast in ${overtaken} of ${PAIRS} pairs.`,
);
