// A broadcast and unique-ids node whose handlers are asynchronous functions.
// The argument "no-retry" or "race" plants a bug.
import { randomUUID } from "node:crypto";
import process from "node:process";
import { createInterface } from "node:readline";

const RETRY_MS = 500;

const bug = process.argv[2];
const incarnation = randomUUID();
const values = new Set();
/** The values that each peer has not acknowledged. */
const unacknowledged = new Map();
let nodeId;
let counter = 0;

function send(dest, body) {
  console.log(JSON.stringify({ src: nodeId, dest, body }));
}

function log(text) {
  return new Promise((resolve) => process.stderr.write(`${text}\n`, resolve));
}

async function nextId() {
  const number = counter;
  if (bug !== "race") counter = number + 1;
  await log(`generating ID ${number}`);
  if (bug === "race") counter = number + 1;
  return `${nodeId}-${incarnation}-${number}`;
}

function retry() {
  for (const [peer, pending] of unacknowledged) {
    for (const message of pending) send(peer, { type: "gossip", message });
  }
}

async function handle({ src, body }) {
  const { type, message } = body;
  const reply = { type: `${type}_ok`, in_reply_to: body.msg_id };
  switch (type) {
    case "init":
      nodeId = body.node_id;
      for (const peer of body.node_ids) {
        if (peer !== nodeId) unacknowledged.set(peer, new Set());
      }
      break;
    case "generate":
      reply.id = await nextId();
      break;
    case "broadcast":
      values.add(message);
      for (const [peer, pending] of unacknowledged) {
        pending.add(message);
        send(peer, { type: "gossip", message });
      }
      break;
    case "gossip":
      values.add(message);
      reply.message = message;
      break;
    case "gossip_ok":
      unacknowledged.get(src).delete(message);
      return;
    case "read":
      reply.messages = [...values];
      break;
  }
  send(src, reply);
}

if (bug !== "no-retry") setInterval(retry, RETRY_MS).unref();
createInterface({ input: process.stdin })
  .on("line", (line) => handle(JSON.parse(line)));
