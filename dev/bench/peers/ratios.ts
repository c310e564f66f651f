/**
 * Turns the costs of two commands into benchmark rows that show their ratio.
 *
 * @module
 */
import { atMost, noTarget, type Row } from "../row.ts";
import { type Cost } from "./measure.ts";

/** The cost of our command, and the cost with which it is compared. */
export interface Comparison {
  readonly area: string;
  /** The work that our command did, such as `one operation`. */
  readonly work: string;
  readonly ours: Cost;
  /** The name of the other command, such as `Porcupine`. */
  readonly other: string;
  readonly theirs: Cost;
  /**
   * Whether the other command is ours too. The results page then omits its
   * cost, because another row may have its own measurement of that command.
   */
  readonly isOtherOurs?: boolean;
}

const quantities = {
  seconds: { name: "CPU time", unit: "s" },
  megabytes: { name: "peak memory", unit: "MB" },
} as const;

/**
 * Returns a row with the ratio of two costs. The row's note has both absolute
 * figures.
 *
 * @param limit the highest ratio that meets the target, if there is a target
 */
export function ratio(
  quantity: keyof Cost,
  { area, work, ours, other, theirs, isOtherOurs }: Comparison,
  limit?: number,
): Row {
  const { name, unit } = quantities[quantity];
  const [ourCost, theirCost] = [ours, theirs]
    .map((cost) =>
      cost[quantity].toLocaleString("en", { maximumSignificantDigits: 3 })
    )
    .map((amount) => `${amount} ${unit}`);
  const row = {
    area,
    figure: `${work}: ${name}`,
    value: ours[quantity] / theirs[quantity],
    unit: `x ${other}`,
    peer: `${ourCost} against ${theirCost}`,
    sides: {
      ours: ourCost,
      theirs: isOtherOurs ? other : `${other}: ${theirCost}`,
    },
  };
  return limit === undefined ? noTarget(row) : atMost(limit, row);
}

/** The factor by which the growth benchmarks enlarge their inputs. */
export const GROWTH = 10;

/**
 * Returns the rows that require time and memory to grow no faster than the
 * input.
 *
 * @param large the cost for an input that is {@linkcode GROWTH} times as large
 */
export function growth(
  area: string,
  subject: string,
  small: Cost,
  large: Cost,
): Row[] {
  const comparison = {
    area,
    work: `${subject}, ${GROWTH} times the input`,
    ours: large,
    other: "the smaller input",
    theirs: small,
    isOtherOurs: true,
  };
  return [
    ratio("seconds", comparison, GROWTH),
    ratio("megabytes", comparison, GROWTH),
  ];
}
