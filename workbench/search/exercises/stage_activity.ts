/**
 * Says which test of a stage is running, and how much of it is done.
 *
 * @module
 */
import { type Level } from "./levels.ts";
import { type StageResult } from "./stage_result.ts";

export interface Activity {
  readonly text: string;
  /** The share of the due runs' simulated time that has passed. */
  readonly share: number;
}

/** Follows the check of one level. */
export class StageActivity {
  #result: StageResult | undefined;
  /** The share that each run has reached, by its seed. */
  readonly shares: Map<string, number> = new Map();

  constructor(private readonly level: Level) {}

  /** Notes the check's latest result. */
  follow(result: StageResult): void {
    // The runs of an earlier phase say nothing about this one.
    if (result.status !== this.#result?.status) this.shares.clear();
    this.#result = result;
  }

  /** The activity, unless the check is neither running seeds nor measuring. */
  get current(): Activity | undefined {
    const { status, seeds = [] } = this.#result ?? {};
    const test = this.level === "strict" ? "Our strict check" : "fly.io's test";
    if (status === "measuring") {
      // Further runs follow only if a figure is near its limit.
      const shares = [...this.shares]
        .filter(([seed]) => !seeds.some((known) => known.seed === seed))
        .map(([, share]) => share);
      return describe(`${test}: measuring performance`, shares);
    }
    const isDue = seeds.some(({ status }) => status === "pending");
    if (status !== "running" || !isDue) return undefined;
    // The runs overlap, so a count of the finished ones would contradict the share.
    const count = `: simulating ${seeds.length} runs`;
    return describe(
      seeds.length > 1 ? test + count : test,
      seeds.map(({ seed, status }) =>
        status === "pending" ? this.shares.get(seed) ?? 0 : 1
      ),
    );
  }
}

function describe(text: string, shares: readonly number[]): Activity {
  const share = shares.reduce((sum, share) => sum + share, 0) /
    Math.max(shares.length, 1);
  return { text: `${text} (${Math.floor(100 * share)}%)`, share };
}
