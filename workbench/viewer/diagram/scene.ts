/**
 * Builds the diagram's model of a run (lanes, fault bands and search indexes)
 * and finds the item under the pointer.
 *
 * @module
 */
import { type RunDocument } from "@glomers/analysis";
import { type Band, bandsOf } from "./bands.ts";
import { type Highlight } from "./messages/causality.ts";
import { type Events } from "./messages/lane_traffic.ts";
import { type Frame, projection, timeAt } from "./frame.ts";
import { type Lanes, lanesOf } from "./lanes.ts";
import { findLateMessages } from "./messages/late.ts";
import { distanceTo, lineOf } from "./messages/lines.ts";
import { MessageTimeIndex } from "./messages/message_time_index.ts";
import { OperationIndex } from "./operations/operation_index.ts";

/** A selected message, operation or fault. */
export type Selection =
  | { readonly kind: "message"; readonly at: number }
  | { readonly kind: "operation"; readonly at: number }
  | {
    readonly kind: "fault";
    readonly at: number;
    /** The node whose lane is under the pointer. */
    readonly node?: string;
  };

export interface Scene {
  readonly run: RunDocument;
  readonly lanes: Lanes;
  readonly bands: readonly Band[];
  readonly operations: OperationIndex;
  /**
   * Returns a mask with 1 for each message that arrived late. The mask is
   * computed on first use.
   */
  readonly late: () => Uint8Array;
  /** The message index. Absent if the run has no journal. */
  readonly index?: MessageTimeIndex;
  readonly events?: Events;
}

export function sceneOf(run: RunDocument): Scene {
  const lanes = lanesOf(run);
  const { messages, duration } = run;
  let late: Uint8Array | undefined;
  const scene: Scene = {
    run,
    lanes,
    bands: bandsOf(run),
    operations: new OperationIndex(run, lanes),
    late: () => late ??= findLateMessages(run),
  };
  if (messages === undefined) return scene;
  const index = new MessageTimeIndex(messages, lanes);
  const { from, to } = index;
  const deaths = lanes.all.map(({ kind, name }) =>
    kind !== "node"
      ? []
      : run.faults.filter((fault) =>
        fault.kind === "kill" && fault.nodes.includes(name)
      )
        .map(({ start }) => start)
  );
  return {
    ...scene,
    index,
    events: { messages, from, to, deaths, duration },
  };
}

/** The maximum number of messages that are drawn individually. */
export const MAX_LINES = 1500;

/**
 * The y coordinate at which the fault bands begin, and the height of one row of
 * bands, in pixels.
 */
export const [BANDS_TOP, BAND_ROW] = [24, 17];

/** The maximum distance at which the pointer hits a message, in pixels. */
const HIT_RADIUS = 6;

/** Returns the item at or near a screen position. */
export function hitTest(
  { run, lanes, bands, index, operations }: Scene,
  frame: Frame,
  x: number,
  y: number,
  { light, shown }: {
    readonly light?: Highlight;
    readonly shown?: Uint8Array;
  } = {},
): Selection | undefined {
  if (x < frame.left) return undefined;
  const time = timeAt(frame, x);
  if (y < frame.top) {
    const band = bands.find(({ start, end, row }) =>
      start <= time && time <= end &&
      Math.floor((y - BANDS_TOP) / BAND_ROW) === row
    );
    return band && { kind: "fault", at: band.fault };
  }
  const place = projection(lanes, frame);
  const { scale, ys } = place;
  const slop = 3 / place.perMs;
  let found = -1;
  operations.visit({ start: time - slop, end: time + slop }, (i, lane) => {
    if (found < 0 && Math.abs(y - ys[lane]) < scale * 0.3) found = i;
  });
  if (found >= 0) return { kind: "operation", at: found };
  if (index !== undefined) {
    let [best, distance] = [-1, HIT_RADIUS];
    const { lit, dimmed } = index.visibleMessages(frame.view, {
      light: light?.messages,
      shown,
      most: MAX_LINES,
    });
    const findNearest = (messages: readonly number[]) => {
      for (const i of messages) {
        const line = lineOf(index, place, i);
        const lineDistance = line && distanceTo(line, x, y);
        if (lineDistance !== undefined && lineDistance < distance) {
          [best, distance] = [i, lineDistance];
        }
      }
    };
    findNearest(lit);
    if (best < 0) findNearest(dimmed);
    if (best >= 0) return { kind: "message", at: best };
  }
  const lane = ys.findIndex((laneY) => Math.abs(y - laneY) < scale / 2);
  const { kind = "client", name = "" } = lanes.all[lane] ?? {};
  if (kind !== "node") return undefined;
  const fault = run.faults.findIndex(({ start, end = run.duration, nodes }) =>
    start <= time && time <= end && nodes.includes(name)
  );
  return fault >= 0 ? { kind: "fault", at: fault, node: name } : undefined;
}
