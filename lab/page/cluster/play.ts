/**
 * Plays runs, each at a pace that can be followed.
 *
 * @module
 */
import { type Player } from "../../../viewer/playback/player.ts";
import { type RunDocument } from "../../../viewer/run/document.ts";
import { Pace } from "../../../viewer/playback/pace.ts";
import { shapeOf } from "../../../viewer/playback/shape.ts";

/** Whoever wants no motion steps from event to event. */
const isStill = (): boolean =>
  matchMedia("(prefers-reduced-motion: reduce)").matches;

/** Shows a run from a time on, and plays it unless it is to stay there. */
export function play(
  player: Player,
  run: RunDocument,
  time: number,
  stays = false,
): void {
  const pace = new Pace(run, shapeOf(run).fold);
  const { duration } = run;
  player.load(
    { duration, after: (time, passed) => pace.after(time, passed) },
    time,
  );
  if (stays) player.pause();
  else if (!isStill()) player.play();
}
