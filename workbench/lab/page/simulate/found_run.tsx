/**
 * A compact view of one run from a search over many seeds, with its
 * verdict and its cluster.
 *
 * @module
 */
import { useEffect, useMemo } from "preact/hooks";
import { CauseText, Picture, Player, SentenceText } from "@glomers/viewer";
import { type RunDocument } from "@glomers/analysis";
import { headlineWithoutFindings } from "@glomers/viewer/text";
import { opensAt } from "../../run/playback.ts";
import { play } from "../cluster/play.ts";

export function FoundRun({ document }: { readonly document: RunDocument }) {
  const player = useMemo(() => new Player(), []);
  const [finding] = document.findings;
  const subject = finding?.subject?.value;
  useEffect(() => {
    play(player, document, opensAt(document));
    return () => player.pause();
  }, [player, document]);
  return (
    <Picture
      run={document}
      player={player}
      subject={subject}
      label="Playback of the cluster in this run."
    />
  );
}

/** Renders the headline and the cause of a run's first finding. */
export function RunVerdict({ document }: { readonly document: RunDocument }) {
  const [finding] = document.findings;
  if (finding === undefined) {
    return document.forgiven || document.valid !== true
      ? <p>{headlineWithoutFindings(document)}.</p>
      : <p>The checker found no problems.</p>;
  }
  return (
    <>
      <p class="headline" data-finding={finding.type}>
        <SentenceText text={finding.headline} />
      </p>
      {finding.cause && <CauseText cause={finding.cause} isInLab />}
    </>
  );
}
