/**
 * Correct and wrong answers to the exercise on unique IDs.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";

type Mistake =
  | "node name only"
  | "millisecond only"
  | "node name and millisecond"
  | "millisecond and counter"
  | "random number below a million"
  | "sum of node number and counter"
  | "a range of 1000 IDs for each node"
  | "increment the counter without a lock";

/** Gives each of the n nodes every nth integer. */
export const interleaveIntegers = (mistake?: Mistake): Program => (node) => {
  let count = 0;

  async function nextId(): Promise<unknown> {
    const index = node.ids.indexOf(node.id);
    const time = Math.floor(node.now());
    const number = count;
    if (mistake === "increment the counter without a lock") await node.sleep(1);
    count = number + 1;
    switch (mistake) {
      case "node name only":
        return node.id;
      case "millisecond only":
        return time;
      case "node name and millisecond":
        return `${node.id}-${time}`;
      case "millisecond and counter":
        return `${time}-${number}`;
      case "random number below a million":
        return Math.floor(node.random() * 1e6);
      case "sum of node number and counter":
        return index + number;
      case "a range of 1000 IDs for each node":
        return index * 1000 + number;
      default:
        return number * node.ids.length + index;
    }
  }

  node.serve("unique-ids", {
    generate: async () => ({ type: "generate_ok", id: await nextId() }),
  });
};

/** Repeats an ID only if two requests arrive at once. */
export const awaitBeforeIncrement: Program = (node) => {
  let count = 0;
  node.serve("unique-ids", {
    async generate() {
      const previous = await Promise.resolve(count);
      count = previous + 1;
      return { type: "generate_ok", id: `${node.id}-${count}` };
    },
  });
};
