/**
 * Broken nodes for the echo, unique ID, set and counter workloads.
 *
 * @module
 */
import { broadcast, counter, echo, uniqueIds } from "@glomers/solutions";
import {
  array,
  integer,
  json,
  message,
  type Node,
  type Program,
} from "@glomers/maelstrom";
import forgetful from "../nodes/forgetful.ts";

export interface BrokenNode {
  readonly name: string;
  readonly flags: string;
  readonly broken: Program;
  /** A correct program that passes under the same flags. */
  readonly twin: Program;
}

// -------------------------------------------------------------------- echo

const echoing = (change: (payload: unknown) => unknown): Program => (node) =>
  node.serve("echo", {
    echo: (body) => ({ type: "echo_ok", echo: change(body.echo) }),
  });

/** Replies to each request with the payload of the previous request. */
function late(node: Node): void {
  let last: unknown = "";
  node.serve("echo", {
    echo(body) {
      const echo = last;
      last = body.echo;
      return { type: "echo_ok", echo };
    },
  });
}

const echoFlags = "-w echo --rate 20";

// -------------------------------------------------------------- unique ids

const generating = (
  make: (node: Node) => () => unknown,
): Program =>
(node) => {
  const next = make(node);
  node.serve("unique-ids", {
    generate: () => ({ type: "generate_ok", id: next() }),
  });
};

const idFlags = "-w unique-ids --rate 500 --nemesis kill --nemesis-interval 2";

// ------------------------------------------------------- sets of elements

/** A strategy for sending a new element to the other nodes. */
type Spread = (node: Node, elements: unknown[], element: unknown) => void;

const elementMessage = message("element", { element: json });

/** Creates a set node for the `broadcast` or `g-set` workload. */
const setNode = (
  workload: "broadcast" | "g-set",
  spread: Spread,
  show: (elements: unknown[], node: Node) => unknown[] = (stored) => stored,
): Program =>
(node) => {
  const elements: unknown[] = [];
  node.on(elementMessage, ({ element }): void => {
    elements.push(element);
  });
  const add = (element: unknown) => {
    elements.push(element);
    spread(node, elements, element);
  };
  if (workload === "broadcast") {
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      broadcast({ message }) {
        add(message);
        return { type: "broadcast_ok" };
      },
      read: () => ({ type: "read_ok", messages: show(elements, node) }),
    });
  } else {
    node.serve("g-set", {
      add({ element }) {
        add(element);
        return { type: "add_ok" };
      },
      read: () => ({ type: "read_ok", value: show(elements, node) }),
    });
  }
};

const sendToPeers: Spread = (node, _, element) => {
  for (const peer of node.peers) node.send(peer, elementMessage({ element }));
};

const keepLocal: Spread = () => {};

/** Sends the element to every peer except the first node. */
const skipFirstNode: Spread = (node, _, element) => {
  for (const peer of node.peers) {
    if (peer !== node.ids[0]) node.send(peer, elementMessage({ element }));
  }
};

/** Returns the elements plus a value that no client has sent yet. */
const withPhantom = (elements: unknown[]) => [
  ...distinct(elements),
  10 +
  elements.reduce((max: number, element) => Math.max(max, Number(element)), 0),
];

const distinct = (elements: readonly unknown[]) => [...new Set(elements)];

const fullState = message("all", { all: array(json) });

/**
 * Implements a slow but correct set by gossiping the full state periodically.
 */
function gSet(node: Node): void {
  const elements = new Set<unknown>();
  node.on(fullState, ({ all }) => {
    for (const element of all) elements.add(element);
  });
  node.onInit(() => {
    node.every(500, () => {
      for (const peer of node.peers) {
        node.send(peer, fullState({ all: [...elements] }));
      }
    });
  });
  node.serve("g-set", {
    add({ element }) {
      elements.add(element);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: [...elements] }),
  });
}

/** Returns only the 20 newest elements. */
const shortMemory = (elements: unknown[]) => distinct(elements).slice(-20);

// ---------------------------------------------------------------- counters

const added = message("delta", { delta: integer }, {});

/**
 * Creates a counter node that keeps a local sum and passes each delta to
 * `replicate`.
 */
const counting = (
  workload: "g-counter" | "pn-counter",
  replicate: (node: Node, delta: number) => void,
  apply: (sum: number, delta: number) => number = (sum, delta) => sum + delta,
): Program =>
(node) => {
  let sum = 0;
  node.on(added, ({ delta }) => {
    sum = apply(sum, delta);
    return { type: "delta_ok" };
  });
  node.serve(workload, {
    add({ delta }) {
      sum = apply(sum, delta);
      replicate(node, delta);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: sum }),
  });
};

const sendOnce = (node: Node, delta: number) => {
  for (const peer of node.peers) node.send(peer, added({ delta }));
};

/**
 * Retries until acknowledged, so a lost reply causes the delta to be applied
 * twice.
 */
const sendAgain = (node: Node, delta: number) => {
  for (const peer of node.peers) {
    node.retry(peer, added({ delta })).catch(() => {});
  }
};

const sendNothing = () => {};

/** Keeps one shared sum in seq-kv, whose reads may be stale. */
function sharedSum(node: Node): void {
  node.serve("g-counter", {
    async add({ delta }) {
      await node.seqKv.update("sum", (sum) => Number(sum) + delta, 0);
      return { type: "add_ok" };
    },
    async read() {
      const value = Number(await node.seqKv.readOr("sum", 0));
      return { type: "read_ok", value };
    },
  });
}

const loss = "--p-loss 0.1";
const partitions = "--nemesis partition --nemesis-interval 2";

export const brokenBasicNodes: readonly BrokenNode[] = [
  {
    name: "echo truncates the payload",
    flags: echoFlags,
    broken: echoing((payload) => String(payload).slice(0, 8)),
    twin: echo,
  },
  {
    name: "echo returns the previous payload",
    flags: echoFlags,
    broken: late,
    twin: echo,
  },
  {
    name: "IDs come from the clock",
    flags: idFlags,
    broken: generating((node) => () => Math.floor(node.now())),
    twin: uniqueIds,
  },
  {
    name: "random IDs are too short",
    flags: idFlags,
    broken: generating((node) => () => Math.floor(node.random() * 10_000)),
    twin: uniqueIds,
  },
  {
    name: "IDs restart from 0 in each incarnation",
    flags: idFlags,
    broken: generating((node) => {
      let count = 0;
      return () => `${node.id}-${count++}`;
    }),
    twin: uniqueIds,
  },
  {
    name: "values are sent only once under message loss",
    flags: `-w broadcast --rate 20 ${loss}`,
    broken: forgetful,
    twin: broadcast,
  },
  {
    name: "values are sent only once during a partition",
    flags: `-w broadcast --rate 20 ${partitions}`,
    broken: forgetful,
    twin: broadcast,
  },
  {
    name: "values are never sent to peers",
    flags: "-w broadcast --rate 20",
    broken: setNode("broadcast", keepLocal),
    twin: broadcast,
  },
  {
    name: "duplicate values are stored twice",
    flags: "-w broadcast --rate 20 --p-duplicate 0.2",
    broken: forgetful,
    twin: broadcast,
  },
  {
    name: "one node never receives values",
    flags: "-w broadcast --rate 20",
    broken: setNode("broadcast", skipFirstNode),
    twin: forgetful,
  },
  {
    name: "reads return a value that no client sent",
    flags: "-w broadcast --rate 20",
    broken: setNode("broadcast", sendToPeers, withPhantom),
    twin: forgetful,
  },
  {
    name: "one node never receives set elements",
    flags: "-w g-set --rate 20",
    broken: setNode("g-set", skipFirstNode),
    twin: setNode("g-set", sendToPeers),
  },
  {
    name: "values are forgotten after a while",
    flags: "-w broadcast --rate 20",
    broken: setNode("broadcast", sendToPeers, shortMemory),
    twin: broadcast,
  },
  {
    name: "set elements are not replicated",
    flags: `-w g-set --rate 20 ${partitions}`,
    broken: setNode("g-set", keepLocal),
    twin: gSet,
  },
  {
    name: "a set contains duplicates",
    flags: "-w g-set --rate 20 --p-duplicate 0.2",
    broken: setNode("g-set", sendToPeers),
    twin: gSet,
  },
  {
    name: "a counter adds twice when a reply is lost",
    flags: `-w g-counter --rate 20 ${loss}`,
    broken: counting("g-counter", sendAgain),
    twin: counter,
  },
  {
    name: "a counter sends updates only once during a partition",
    flags: `-w g-counter --rate 20 ${partitions}`,
    broken: counting("g-counter", sendOnce),
    twin: counter,
  },
  {
    name: "a counter is lost when its node is killed",
    flags: "-w g-counter --rate 20 --nemesis kill --nemesis-interval 2",
    broken: counting("g-counter", sendOnce),
    twin: counter,
  },
  {
    name: "a counter is not replicated",
    flags: "-w g-counter --rate 100",
    broken: counting("g-counter", sendNothing),
    twin: counter,
  },
  {
    name: "a counter reads stale values from seq-kv",
    flags: "-w g-counter --rate 100",
    broken: sharedSum,
    twin: counter,
  },
  {
    name: "a counter only increases",
    flags: "-w pn-counter --rate 20",
    broken: counting(
      "pn-counter",
      sendOnce,
      (sum, delta) => Math.max(sum, sum + delta),
    ),
    twin: counter,
  },
];
