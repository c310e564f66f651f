/**
 * The results of a sweep, their statistics and their table. A page can import
 * this module, because it does not load the simulator.
 *
 * @module
 */
export {
  conclusionsOf,
  countFailedRows,
  describeValidity,
  titleOf,
} from "../sweep/conclusions.ts";
export {
  type Figure,
  FIGURES,
  formatNumber,
  formatValue,
  MESSAGES,
} from "../sweep/figures.ts";
export { parseAxis, refuseAxis } from "../sweep/parse_axis.ts";
export {
  type Axis,
  labelOf,
  type Setting,
  settingsOf,
  type Sweep,
  type SweepRow,
} from "../sweep/results.ts";
export { type ByFigure, type Spread, spreadsOf } from "../sweep/statistics.ts";
export {
  type Column,
  figuresIn,
  leadingFigures,
  legendOf,
  SPREAD_LEGEND,
  spreadEntry,
  tableOf,
} from "../sweep/table.ts";
