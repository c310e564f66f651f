/** A hook for components that show the playhead's state as text. @module */
import { useEffect, useState } from "preact/hooks";
import { type Player } from "./player.ts";

/** The minimum interval between renders during playback, in ms. */
const THROTTLE_MS = 100;

/**
 * Returns `select(player)` and rerenders when it changes, at a limited rate.
 */
export function usePlayhead<T>(
  player: Player,
  select: (player: Player) => T,
): T {
  const [, draw] = useState<T>();
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const update = () => {
      clearTimeout(timer);
      timer = undefined;
      draw(() => select(player));
    };
    const unsubscribe = player.watch(() => {
      // Update immediately when the user moves the playhead.
      if (!player.isPlaying) update();
      else timer ??= setTimeout(update, THROTTLE_MS);
    });
    return () => {
      clearTimeout(timer);
      unsubscribe();
    };
  }, [player, select]);
  return select(player);
}
