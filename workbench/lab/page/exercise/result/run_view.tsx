/**
 * Shows one run of a check: its finding, its picture, its events and the
 * playback controls.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { counted } from "../../../../../checkers/findings/words.ts";
import { type Stage } from "../../../../../exercises/exercise.ts";
import { Picture } from "../../../../viewer/pictures/picture.tsx";
import { PlaybackControls } from "../../../../viewer/playback/controls.tsx";
import { momentsOf, step } from "../../../../viewer/playback/moments.ts";
import { type Player } from "../../../../viewer/playback/player.ts";
import { shapeOf } from "../../../../viewer/playback/shape.ts";
import { openingOf, seenSteps } from "../../../../viewer/report/run_screen.tsx";
import { SentenceText } from "../../../../viewer/report/sentence.tsx";
import { Steps } from "../../../../viewer/report/story.tsx";
import { type RunDocument } from "../../../../analysis/run/document.ts";
import { type StageResult } from "../../../../search/exercises/stage_result.ts";
import { type LineMarker } from "../../../run/check/line_marker.ts";
import { type ShownRun } from "../../../run/check/stage_check.ts";
import { addressOf } from "../../../run/plan.ts";
import { type ProgramSource } from "../../../run/protocol.ts";
import { sizeOf } from "../../../run/shrinking.ts";
import { play } from "../../cluster/play.ts";
import { titleOf } from "./run_titles.ts";

interface Props {
  readonly stage: Stage;
  readonly shown: ShownRun;
  readonly document: RunDocument;
  readonly source: ProgramSource;
  readonly result?: StageResult;
  readonly player: Player;
  /** The class that tints the background. */
  readonly mood: string;
  /** The link to the line that the finding points to. */
  readonly children: ComponentChildren;
}

export function RunView(props: Props) {
  const { shown, document, source, result, player, mood, children } = props;
  const finding = document.findings.at(0);
  const view = useMemo(() => {
    const moments = momentsOf(document);
    return {
      shape: shapeOf(document),
      steps: seenSteps(document, finding?.steps ?? []),
      step: (time: number, direction: -1 | 1) => step(moments, time, direction),
    };
  }, [document]);
  useEffect(() => {
    const time = finding ? openingOf(document) : document.duration;
    play(player, document, time, true);
    return () => player.pause();
  }, [document, player]);
  // The figures need the room, unless the learner asks for a specific run.
  const isBrief = result?.figures !== undefined && shown.role !== "chosen";
  return (
    <div class={isBrief ? "shown-run brief" : "shown-run"}>
      {finding && (
        <div class="finding">
          <p class="small soft">{titleOf(shown)}</p>
          <h3 data-finding={finding.type}>
            <SentenceText text={finding.headline} />
          </h3>
          <p data-cause={finding.cause?.type}>
            <SentenceText text={finding.cause?.text ?? finding.meaning ?? []} />
            {" "}
            {children}
          </p>
        </div>
      )}
      <Picture
        run={document}
        player={player}
        subject={finding?.subject?.value}
        mood={mood}
        label="Playback of the cluster in this run."
      />
      {view.steps.length > 0 && <Steps steps={view.steps} player={player} />}
      {!isBrief && (
        <footer>
          <PlaybackControls
            shape={view.shape}
            player={player}
            step={view.step}
          />
          <p class="terms">
            <span>{originOf(shown)}</span>
            <DetailsLink stage={props.stage} shown={shown} source={source} />
          </p>
        </footer>
      )}
    </div>
  );
}

export function LineLink({ marker: { line }, showLine }: {
  readonly marker: LineMarker;
  readonly showLine: (line: number) => void;
}) {
  return (
    <>
      See{" "}
      <button type="button" class="link" onClick={() => showLine(line)}>
        line {line}
      </button>.
    </>
  );
}

function originOf({ role, seed, run, outcome: { verdict } }: ShownRun): string {
  const { nodes, operations } = sizeOf({ run, verdict });
  const origin = role === "smallest" ? "From seed" : "Seed";
  const size = [counted(nodes, "node"), counted(operations, "request")];
  return `${origin} ${seed}: ${size.join(", ")}`;
}

/** Links to the run's report, in a new tab so that the result stays open. */
function DetailsLink(
  { stage, shown: { run }, source: { main, files } }: Pick<
    Props,
    "stage" | "shown" | "source"
  >,
) {
  const [address, setAddress] = useState<string>();
  useEffect(() => {
    const edits = { [main]: files[main] };
    addressOf({ run, steps: [], edits, view: "story", stage: stage.id }).then(
      setAddress,
    );
  }, [stage, run, main, files]);
  return (
    <a class="dial" href={address} target="_blank" rel="noopener">
      Details (new tab)
    </a>
  );
}
