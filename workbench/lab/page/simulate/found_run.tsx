/**
 * A compact view of one run from a search over many seeds, with its
 * verdict and its cluster.
 *
 * @module
 */
import { useEffect, useMemo, useState } from "preact/hooks";
import { CauseText, Picture, Player, SentenceText } from "@glomers/viewer";
import { type RunDocument } from "@glomers/analysis";
import { headlineWithoutFindings } from "@glomers/viewer/text";
import { type SimulatedRun } from "@glomers/cluster/options";
import { opensAt } from "../../run/playback.ts";
import { JobFailed, type ProgramSource } from "../../run/protocol.ts";
import { play } from "../cluster/play.ts";
import { JobCancelled, Runner } from "../worker.ts";

/**
 * Simulates a run again to obtain the data needed to display it. Returns
 * `undefined` until the simulation finishes.
 */
export function useRun(
  run: SimulatedRun,
  source: ProgramSource,
): RunDocument | undefined {
  const [done, setDone] = useState<
    { readonly key: string; readonly document?: RunDocument }
  >();
  const key = JSON.stringify(run);
  const runner = useMemo(() => new Runner(), []);
  useEffect(() => () => runner.close(), [runner]);
  useEffect(() => {
    runner.run({ run, source, wantsDocument: true }).then(
      ({ document }) => setDone({ key, document }),
      (error) => {
        // The search has already reported the error.
        if (error instanceof JobCancelled || error instanceof JobFailed) return;
        throw error;
      },
    );
  }, [key, source, runner]);
  return done?.key === key ? done.document : undefined;
}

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
    return document.forgiven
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
