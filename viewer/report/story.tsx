/**
 * What happened, step by step: each step moves the playhead, and the playhead
 * lights the step it is at.
 *
 * @module
 */
import { useCallback, useRef } from "preact/hooks";
import { type Step } from "../../checkers/findings/finding.ts";
import { plain } from "../../checkers/findings/sentence.ts";
import { moment } from "../ui/scale.ts";
import { type Player } from "../playback/player.ts";
import { usePlayhead } from "../playback/playhead_now.ts";
import { Said } from "./sentence.tsx";

/** Histories and journals round their times differently, in ms. */
const ROUNDING = 0.01;

export function Steps({ steps, player, choose }: {
  readonly steps: readonly Step[];
  readonly player: Player;
  /** Told which step was clicked. */
  readonly choose?: (step: Step) => void;
}) {
  /** Several may happen at once: this one was asked for. */
  const asked = useRef<Step>();
  const at = useCallback(({ time }: Player) => {
    const isAsked = asked.current?.at === time;
    return isAsked && asked.current && steps.includes(asked.current)
      ? steps.indexOf(asked.current)
      : steps.findLastIndex(({ at }) => at <= time + ROUNDING);
  }, [steps]);
  const now = usePlayhead(player, at);
  return (
    <>
      <ol class="story">
        {steps.map((step, i) => (
          <li key={i} aria-current={i === now ? "step" : undefined}>
            <button
              type="button"
              onClick={() => {
                asked.current = step;
                player.show(step.at);
                choose?.(step);
              }}
            >
              <span class="when">{moment(step.at)}</span>
              <span>
                <Said text={step.text} />
              </span>
            </button>
          </li>
        ))}
      </ol>
      <p class="unseen" role="status">
        {now >= 0 && !player.isPlaying &&
          `${moment(steps[now].at)}: ${plain(steps[now].text)}`}
      </p>
    </>
  );
}
