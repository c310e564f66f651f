import { counter, counterFlags, rpcs } from "./parts/counter.ts";
import { mix, workload } from "./workload.ts";

/**
 * `pn-counter`: clients add positive and negative integers to a counter and
 * read the sum.
 */
export const pnCounter = workload({
  name: "pn-counter",
  clients:
    "add integers between -5 and 4 and read the sum; each client reads once more at the end",
  checked: "[sums](findings.md#all-findings)",
  rpcs,
  flags: counterFlags,
  create(options) {
    const { random } = options;
    return counter(
      options,
      mix(
        random,
        () => ({ f: "add", value: random.integer(10) - 5 }),
        () => ({ f: "read" }),
      ),
    );
  },
});
