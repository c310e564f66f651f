/**
 * The latency distributions that `--latency-dist` accepts, both built-in and
 * user-defined.
 *
 * @module
 */
import { type LatencyDistribution } from "./latency.ts";
import { Choices } from "../base/choices.ts";
import { UnusableError } from "../base/errors.ts";
import { Random } from "@glomers/common/random";

const EXAMPLE = "`export default (mean, random) => 2 * mean * random.float()`";

export const latencies = new Choices<LatencyDistribution>({
  constant: (mean) => mean,
  uniform: (mean, random) => random.integer(2 * mean + 1),
  exponential: (mean, random) => Math.floor(random.exponential(mean)),
}, {
  flag: "latency-dist",
  kind: "function",
  example: EXAMPLE,
  is: (value): value is LatencyDistribution => typeof value === "function",
  adopt: (distribution) => distribution,
});

/**
 * The number of samples that are drawn to validate a distribution before a run.
 */
const TRIALS = 100;

/**
 * Returns the latency distribution with the given name. A user-defined
 * distribution is first tested with trial samples, and is wrapped so that every
 * later sample is also validated.
 *
 * @param name a built-in name, or the absolute path of a loaded module
 * @throws {UnusableError} if a trial sample is not a valid latency. The
 * returned function throws the same error for an invalid sample during the run.
 */
export function checkedLatency(
  name: string,
  mean: number,
): LatencyDistribution {
  const distribution = latencies.get(name);
  if (latencies.names.includes(name)) return distribution;
  const checked: LatencyDistribution = (mean, random) => {
    const refuse = (problem: string): never => {
      throw new UnusableError(
        `${name}: the exported function ${problem}. --latency-dist requires a ` +
          `function that returns a nonnegative number of ms, such as ${EXAMPLE}`,
      );
    };
    let ms: unknown;
    try {
      ms = distribution(mean, random);
    } catch (error) {
      return refuse(`throws ${error}`);
    }
    if (typeof ms === "number" && ms >= 0 && ms < Infinity) return ms;
    return refuse(`returns ${typeof ms === "object" ? "an object" : ms}`);
  };
  const random = new Random("");
  for (let trial = 0; trial < TRIALS; trial++) checked(mean, random);
  return checked;
}
