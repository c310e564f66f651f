/**
 * Plays back a run slowly enough for the user to follow it.
 *
 * @module
 */
import { type Player } from "../../../viewer/playback/player.ts";
import { type RunDocument } from "../../../analysis/run/document.ts";
import { Pace } from "../../../viewer/playback/pace.ts";
import { shapeOf } from "../../../viewer/playback/shape.ts";

/** Returns whether the user prefers reduced motion, which disables autoplay. */
const prefersReducedMotion = (): boolean =>
  matchMedia("(prefers-reduced-motion: reduce)").matches;

/**
 * Loads a run into the player at `time` and plays it, unless `isPaused` is set.
 */
export function play(
  player: Player,
  run: RunDocument,
  time: number,
  isPaused = false,
): void {
  const pace = new Pace(run, shapeOf(run).fold);
  const { duration } = run;
  player.load(
    { duration, after: (time, passed) => pace.after(time, passed) },
    time,
  );
  if (isPaused) player.pause();
  else if (!prefersReducedMotion()) player.play();
}
