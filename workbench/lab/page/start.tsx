/**
 * The start screen, which shows a live cluster and invites the user to break
 * it.
 *
 * @module
 */
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { say, token } from "@glomers/checkers/findings";
import {
  hasMouse,
  PlaybackControls,
  Player,
  Ring,
  SentenceText,
} from "@glomers/viewer";
import { type RingTarget } from "@glomers/viewer/playback";
import { LiveCluster } from "../run/live_cluster.ts";
import { liveCaption, withoutLoneWords } from "../run/live_caption.ts";

/**
 * The playback speed, in ms of virtual time per ms of real time. At this speed,
 * a message takes about a second to arrive.
 */
const SPEED = 0.5;
/** How long the cluster runs before it is first shown, in virtual ms. */
const WARM_UP = 12_000;
/** How far one step moves the playhead, in virtual ms. */
const STEP = 300;
/** How often the caption is updated, in ms. */
const CAPTION_INTERVAL = 150;

export function Start() {
  const [live, setLive] = useState<LiveCluster>();
  useEffect(() => {
    let isUnmounted = false;
    const cluster = new LiveCluster();
    cluster.pass(WARM_UP).then(() => isUnmounted || setLive(cluster));
    return () => void (isUnmounted = true);
  }, []);
  return live === undefined
    ? <main class="screen start" aria-busy />
    : <LiveScreen live={live} />;
}

function LiveScreen({ live }: { readonly live: LiveCluster }) {
  const [, draw] = useState(0);
  const [isTouched, touch] = useState(false);
  const player = useMemo(() => {
    const player = new Player();
    let isBusy = false;
    /** The latest time that playback has shown. Earlier times are replayed. */
    let reached = live.now;
    player.load({
      duration: Infinity,
      after(time, passed) {
        if (time < reached) return Math.min(reached, time + passed * SPEED);
        if (!isBusy) {
          isBusy = true;
          live.pass(passed * SPEED).then(() => isBusy = false);
        }
        return reached = live.now;
      },
    }, live.now);
    // Keep the playhead on the part of the timeline that has happened.
    player.watch(() => {
      if (player.time > live.now) player.seek(live.now);
      else if (player.time < live.earliest) player.seek(live.earliest);
    });
    return player;
  }, [live]);
  useEffect(() => {
    if (!matchMedia("(prefers-reduced-motion: reduce)").matches) player.play();
    const timer = setInterval(() => draw((n) => n + 1), CAPTION_INTERVAL);
    return () => {
      clearInterval(timer);
      player.pause();
    };
  }, [player]);
  // An action changes the present, so the playhead returns there.
  const act = useMemo(() => (target: RingTarget) => {
    touch(true);
    if (target.kind === "node") live.toggleNode(target.node);
    else if (target.kind === "link") live.toggleLink(target.link);
    else live.drop(target.message);
    player.seek(live.now);
  }, [live, player]);
  const describeClick = useMemo(
    () => (target: RingTarget) => describeAction(live, target),
    [
      live,
    ],
  );
  const now = useMemo(() => () => live.at(player.time).ring, [live, player]);
  const step = useMemo(() => (time: number, direction: -1 | 1) => {
    const target = time + direction * STEP;
    if (target <= live.now) return target;
    live.pass(target - live.now).then(() => player.seek(live.now));
    return time;
  }, [live, player]);
  const click = hasMouse() ? "Click" : "Tap";
  const shown = live.at(player.time);
  const { state, title, next, button, mood } = liveCaption(shown, click);
  const { latest } = shown;
  // The link to the lesson appears when values go missing. Keep showing it
  // after the cluster recovers.
  const wasBad = useRef(false);
  wasBad.current ||= mood === "bad";
  return (
    <main class="screen start">
      <section class="narrative">
        <div class="first" aria-live="polite">
          <h1 data-state={state}>{withoutLoneWords(title)}</h1>
          <p class="next">
            {next}
            {button === "compare" && (
              <button
                type="button"
                class="do"
                onClick={() => {
                  live.isGossipOn = true;
                  player.seek(live.now);
                }}
              >
                Turn on gossip
              </button>
            )}
            {button === "learn" && (
              <a class="do" href="#lesson/broadcast">Build it yourself</a>
            )}
          </p>
          {wasBad.current && (
            <p class="why">
              <a href="#lesson/broadcast&claim=2">
                Why are values lost? See lesson 3
              </a>
            </p>
          )}
        </div>
        <p class="just rest">
          {latest && (
            <SentenceText
              text={say`${latest.node} just received ${
                token(latest.value)
              } and is sending it to its peers.`}
            />
          )}
        </p>
        <ul class="ways rest">
          <li>
            <a class="do" href="#exercises">Solve the challenges</a>
          </li>
          <li>
            <a href="#lesson/echo">
              <b>Follow the lessons</b>
              <span>See each solution built step by step</span>
            </a>
          </li>
          <li>
            <a href="#exercise/3a">
              <b>Write your own node</b>
              <span>Build this cluster from a starter</span>
            </a>
          </li>
          <li>
            <a href="#simulate">
              <b>Simulate many seeds</b>
              <span>Find the one run in a hundred that fails</span>
            </a>
          </li>
        </ul>
      </section>
      <section class={`cluster ${mood ?? ""}`} aria-label="The cluster">
        <Ring
          now={now}
          watch={player.watch.bind(player)}
          label={`Five nodes and the messages between them. ${title}.`}
          describeClick={describeClick}
          act={act}
          invite={isTouched
            ? undefined
            : { node: "n1", label: `${click.toLowerCase()} me` }}
          mood={mood}
        />
        <PlaybackControls shape={live.shape()} player={player} step={step} />
        <p class="terms">
          The ring around a node shows its values.{" "}
          <span class="part all">Green: on every node.</span>{" "}
          <span class="part has">Yellow: still spreading.</span>{" "}
          <span class="part lacks">Red line: missing.</span>
        </p>
      </section>
    </main>
  );
}

/** Returns a label for the effect of clicking a target, if it has any. */
function describeAction(
  live: LiveCluster,
  target: RingTarget,
): string | undefined {
  if (target.kind === "message") {
    const { messages } = live.moment();
    return messages.some(({ id }) => id === target.message)
      ? "drop it"
      : undefined;
  }
  if (target.kind === "node") {
    const isDown = live.down.includes(target.node);
    return `${isDown ? "restart" : "kill"} ${target.node}`;
  }
  const [a, b] = target.link;
  const isCut = live.cuts.some((link) => link.includes(a) && link.includes(b));
  return `${isCut ? "heal" : "cut"} ${a} – ${b}`;
}
