/**
 * The document of a run, which holds all the data that a report shows.
 *
 * @module
 */
export {
  ARRIVED,
  CUT_OFF,
  DROPPED_BY_HAND,
  type ExcusedLosses,
  type Fate,
  fateLabel,
  fates,
  type Fault,
  type Figure,
  type FigureId,
  LOST,
  type Messages,
  type Operation,
  ROUNDING,
  type RunDocument,
  type Setting,
  type Standard,
  UNDELIVERED,
  UNDER_WAY,
  type Variables,
} from "../run/document.ts";
export { eventsOf } from "../run/events.ts";
export { exchangesIn } from "../run/exchanges.ts";
export {
  type ListedRun,
  type Listing,
  type Signature,
} from "../run/listing.ts";
export { pack, unpack } from "../run/pack.ts";
export {
  type NetworkEvent,
  Recording,
  TOO_MANY_MESSAGES,
} from "../run/recording.ts";
export {
  faultPosition,
  messageId,
  messagePosition,
  operationPosition,
  operationPositions,
  subjectOf,
} from "../run/references.ts";
export { describeOneWayPartition, namesOf, sidesOf } from "../run/sides.ts";
export { pipeBytes } from "../run/pipe_bytes.ts";
