/**
 * A node program that runs a solution and asserts that it drops no request.
 * `--availability total` cannot check this under kills and pauses, which make
 * requests fail for good reasons. `targets.ts` fuzzes this program instead.
 *
 * @module
 */
import { type Node } from "@glomers/maelstrom";
import { broadcast, counter, kafka, txn } from "@glomers/solutions";

type Handler = (...request: unknown[]) => unknown;

const solutions = { broadcast, counter, kafka, txn };
const names = ["broadcast", "counter", "kafka", "txn"] as const;

export default function neverDrops(node: Node): void {
  let handled = 0;
  const serve = node.serve.bind(node);
  node.serve = (workload, handlers) => {
    const counting = Object.entries(handlers).map(([type, handle]) => [
      type,
      (...request: unknown[]) => {
        handled++;
        return (handle as Handler)(...request);
      },
    ]);
    serve(workload, Object.fromEntries(counting));
  };

  const receive = node.receive.bind(node);
  node.receive = (message) => {
    const before = handled;
    receive(message);
    // Until it has handled a request, the node may still be starting.
    if (before === 0 || !message.src.startsWith("c")) return;
    node.assert(handled > before, `dropped a ${message.body.type} request`);
  };

  solutions[node.choice("solution", names, "txn")](node);
}
