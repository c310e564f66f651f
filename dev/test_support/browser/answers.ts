/** Answers to stage 3c, as a learner would type them. @module */

/** Returns a broadcast node that tries to send each value `attempts` times. */
const answer = (attempts: number): string =>
  `import { json, message, type Node, run } from "glomers";

const gossip = message("gossip", { value: json }, {});

export default function broadcast(node: Node): void {
  const seen = new Set<unknown>();

  async function deliver(peer: string, value: unknown): Promise<void> {
    for (let attempt = 1; attempt <= ${attempts}; attempt++) {
      try {
        await node.rpc(peer, gossip({ value }), { timeout: 500 });
        return;
      } catch {
        console.log(\`timeout sending \${value} to \${peer}\`);
      }
    }
  }

  node.on(gossip, ({ value }) => {
    seen.add(value);
    return { type: "gossip_ok" };
  });

  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    read: () => ({ type: "read_ok", messages: [...seen] }),
    broadcast({ message }) {
      seen.add(message);
      for (const peer of node.peers) deliver(peer, message);
      return { type: "broadcast_ok" };
    },
  });
}

if (import.meta.main) await run(broadcast);
`;

export const wrongAnswer: string = answer(5);
export const rightAnswer: string = answer(Infinity);

/** The line on which both answers send a value to a peer. */
export const SENDING_LINE = 11;
