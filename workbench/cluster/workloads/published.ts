/**
 * Performance figures of other people's solutions. Only figures with a
 * verifiable source are included.
 *
 * @module
 */
/** A third-party solution, measured on Maelstrom with fly.io's command. */
export interface Published {
  readonly challenge: string;
  readonly author: string;
  readonly address: string;
  /** Messages between servers per operation. */
  readonly msgsPerOp: number;
  /** Stable latencies in ms. */
  readonly median?: number;
  readonly max?: number;
  /** A note on how the solution works or how it was measured. */
  readonly note: string;
}

const teivah = {
  author: "teivah",
  address: "https://github.com/teivah/gossip-glomers",
};
const dstdfx = {
  author: "dstdfx",
  address: "https://github.com/dstdfx/dist-sys",
};
const madtrick = {
  author: "madtrick",
  address: "https://github.com/madtrick/gossip-glomers",
};

export const published = {
  star: {
    ...teivah,
    challenge: "3d",
    msgsPerOp: 23.38,
    median: 181,
    max: 207,
    note: "a root forwards each value to every node, with retries",
  },
  direct: {
    ...dstdfx,
    challenge: "3d",
    msgsPerOp: 14.73,
    median: 78,
    max: 102,
    note:
      "the node that accepts a value and a backup node both send it to all nodes",
  },
  batches: {
    ...teivah,
    challenge: "3e",
    msgsPerOp: 1.92,
    median: 764,
    max: 1087,
    note: "a star topology, with a batch every 500 ms",
  },
  log: {
    ...dstdfx,
    challenge: "5c",
    msgsPerOp: 5.25,
    note:
      "each log is stored under one key and appended to with compare-and-set",
  },
  transactions: {
    ...madtrick,
    challenge: "6c",
    msgsPerOp: 1,
    note: "read committed; measured by running the author's code",
  },
} as const satisfies Record<string, Published>;

/** Returns the lowest published value of each figure for a challenge. */
export function best(
  challenge: string,
): Partial<Pick<Published, "msgsPerOp" | "median" | "max">> {
  const solutions: readonly Published[] = Object.values(published);
  const found = solutions.filter((solution) =>
    solution.challenge === challenge
  );
  const lowest = (name: "msgsPerOp" | "median" | "max") =>
    found.map((solution) => solution[name]).filter((figure) =>
      figure !== undefined
    )
      .toSorted((a, b) => a - b).at(0);
  return {
    msgsPerOp: lowest("msgsPerOp"),
    median: lowest("median"),
    max: lowest("max"),
  };
}

/**
 * Formats the figures of third-party solutions on one line, for comparison with
 * this project's results.
 */
export function quote(...solutions: readonly Published[]): string {
  return solutions.map(({ author, msgsPerOp, median, max }) =>
    `${author}: ${msgsPerOp}` +
    (median === undefined ? "" : ` at ${median} / ${max}`)
  ).join("; ");
}
