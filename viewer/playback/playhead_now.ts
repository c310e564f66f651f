/** What the playhead says, for who writes instead of drawing. @module */
import { useEffect, useState } from "preact/hooks";
import { type Player } from "./player.ts";

/** So often at most words are written anew, in ms: nobody reads faster. */
const OFTEN = 100;

/** Renders again when an answer has changed, but not at each frame. */
export function usePlayhead<T>(player: Player, ask: (player: Player) => T): T {
  const [, draw] = useState<T>();
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const now = () => {
      clearTimeout(timer);
      timer = undefined;
      draw(() => ask(player));
    };
    const forget = player.watch(() => {
      // Whoever moves it by hand sees at once where it is.
      if (!player.isPlaying) now();
      else timer ??= setTimeout(now, OFTEN);
    });
    return () => {
      clearTimeout(timer);
      forget();
    };
  }, [player, ask]);
  return ask(player);
}
