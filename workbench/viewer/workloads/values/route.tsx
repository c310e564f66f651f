/**
 * Draws the route of one value through the cluster. A hatched wall marks a
 * partition between the nodes that have the value and those that lack it.
 *
 * @module
 */
import { useEffect, useMemo, useRef } from "preact/hooks";
import { duration, moment } from "../../ui/scale.ts";
import { formatNodes } from "@glomers/analysis/queries";
import { tokenText } from "../../ring/token_text.ts";
import { foldedScale, legible, LETTER, type Route } from "./route.ts";
import { Labels } from "../../ui/labels.ts";
import { useSize } from "../../ui/canvas.ts";
import { type Player } from "../../playback/player.ts";

/** The margins above and below the lanes, in pixels. */
const [TOP, BOTTOM] = [38, 30];
/** The width in pixels at or below which the diagram shows fewer labels. */
const NARROW = 500;
/** The minimum and maximum distance between lanes. */
const [CLOSEST, FURTHEST] = [19, 34];

/** The distance between the crosses that mark lost messages, in pixels. */
const CROSS_SPACING = 22;

export function RouteDiagram({ way, player, height, choose }: {
  readonly way: Route;
  readonly player: Player;
  /**
   * The preferred height in pixels. The diagram grows if the lanes do not fit.
   */
  readonly height: number;
  /** Called with the index of the message that was clicked. */
  readonly choose: (message: number) => void;
}) {
  const ref = useRef<HTMLDivElement>(null);
  const now = useRef<SVGLineElement>(null);
  const { width } = useSize(ref);
  const { value, lanes, source, start, hops, walls, pieces } = way;
  const scale = useMemo(() => foldedScale(pieces), [pieces]);
  const isWide = width > NARROW;
  const [left, right] = isWide ? [66, width - 94] : [44, width - 74];
  const x = (time: number) => left + scale.at(time) * (right - left);
  const lacking = lanes.filter(({ lacks }) => lacks);
  const hasWall = lacking.length > 0 && lacking.length < lanes.length;
  const gap = Math.min(
    FURTHEST,
    Math.max(
      CLOSEST,
      (height - TOP - BOTTOM) / (lanes.length - 1 + (hasWall ? 0.9 : 0) || 1),
    ),
  );
  const yAt = (i: number) =>
    TOP + i * gap + (hasWall && i >= lacking.length ? 0.9 * gap : 0);
  const y = (node: string) =>
    yAt(Math.max(0, lanes.findIndex(({ nodes }) => nodes.includes(node))));
  const bottom = yAt(lanes.length - 1);
  const wall = TOP + (lacking.length - 0.05) * gap;

  useEffect(() => {
    const place = () => {
      for (const end of ["x1", "x2"]) {
        now.current?.setAttribute(end, `${x(player.time)}`);
      }
    };
    place();
    return player.watch(place);
  }, [player, scale, width]);

  let beside = 0;
  const lines = hops.map((hop) => {
    const { from, to, sent, ended, isLost } = hop;
    const [x1, y1, x2, y2] = [x(sent), y(from), x(ended), y(to)];
    if (!isLost) return { hop, x1, y1, x2, y2 };
    // Place the crosses side by side, because they would overlap if several
    // messages were lost at the same time.
    return {
      hop,
      x1,
      y1,
      x2: Math.max(x2, x1 + 24) + CROSS_SPACING * beside++,
      y2: hasWall ? wall + 8 : (y1 + y2) / 2,
    };
  });
  const lastCross = Math.max(
    x(start),
    ...lines.filter(({ hop }) => hop.isLost).map(({ x2 }) => x2),
  );
  const labels = new Labels();
  for (const i of lanes.keys()) {
    labels.reserve({ x: left, y: yAt(i) - 4, width: right - left, height: 8 });
  }
  const types = lines.flatMap(({ hop, x1, y1, x2, y2 }, i) => {
    const { message, type, isLost } = hop;
    // The lines of lost messages lie too close together for a label each.
    const isRepeat = isLost &&
      lines.slice(0, i).some(({ hop }) => hop.isLost && hop.type === type);
    if (isRepeat) return [];
    const width = LETTER * type.length;
    const y = isLost ? y2 : y2 - Math.sign(y2 - y1) * gap / 2;
    const x = x1 + (x2 - x1) * (y - y1) / (y2 - y1 || 1);
    const box = labels.place(
      (isLost ? [x - 10 - width] : [x + 10, x - 10 - width])
        .filter((x) => x >= left && x + width <= right)
        .map((x) => ({ x, y: y - (isLost ? 12 : 6), width, height: 12 })),
    );
    return box === undefined ? [] : [{ message, type, box }];
  });
  const line = ({ hop, x1, y1, x2, y2 }: typeof lines[number]) => {
    const { message, from, to, isLost } = hop;
    const label = `${from} sends the value to ${to} in ${hop.type}${
      isLost ? " (lost)" : ""
    }`;
    return (
      <g
        key={message}
        class={isLost ? "hop lost" : "hop"}
        onClick={() => choose(message)}
      >
        <title>{label}</title>
        <path class="near" d={`M${x1} ${y1}L${x2} ${y2}`} />
        <path d={`M${x1} ${y1}L${x2} ${y2}`} />
        {isLost
          ? <path class="cross" d={`M${x2 - 5} ${y2 - 5}l10 10m0-10l-10 10`} />
          : <circle cx={x2} cy={y2} r="5" />}
      </g>
    );
  };
  const text = tokenText(value) ?? "…";
  const given =
    lanes.find(({ nodes }) => nodes.includes(source))?.known[0]?.start ??
      start;
  const first = hops.find(({ isLost }) => !isLost);
  const middles = pieces.slice(1).map(({ start, end }) => (start + end) / 2);
  const times = legible([
    { x: x(given), text: moment(given) },
    ...middles.slice(-1).map((at) => ({ x: x(at), text: "the end" })),
    ...isWide && first && first.ended <= pieces[0].end
      ? [{ x: x(first.ended), text: `${duration(first.ended - given)} later` }]
      : [],
    ...isWide
      ? middles.slice(0, -1).map((at) => ({ x: x(at), text: duration(at) }))
      : [],
  ]);
  return (
    <div ref={ref} class="way">
      {width > 0 && (
        <svg
          width={width}
          height={bottom + BOTTOM}
          role="img"
          aria-label={summaryOf(way)}
        >
          <defs>
            <pattern
              id="hatch"
              width="6"
              height="6"
              patternUnits="userSpaceOnUse"
              patternTransform="rotate(45)"
            >
              <path d="M1 0V6" stroke="var(--hatch)" stroke-width="2" />
            </pattern>
          </defs>
          <text class="title" x={isWide ? 24 : 12} y="18">
            Route of {text}
          </text>
          {width > 640 && pieces.length > 1 && (
            <text class="soft" x={width - 18} y="18" text-anchor="end">
              Idle periods are collapsed
            </text>
          )}
          {hasWall && walls.map(({ start, end }, i) => (
            <rect
              key={i}
              x={x(start)}
              y={wall - 8}
              width={Math.max(2, x(end) - x(start))}
              height="16"
              fill="url(#hatch)"
            />
          ))}
          {lanes.map(({ nodes, known, lacks }, i) => (
            <g key={nodes[0]} class={lacks ? "lane lacks" : "lane"}>
              <text class="name" x={left - 14} y={yAt(i) + 4.5}>
                {nodes.length === 1 ? nodes[0] : `+${nodes.length}`}
              </text>
              <path d={`M${left} ${yAt(i)}H${right}`} />
              {lacks && (
                <path
                  class="missing"
                  d={`M${x(known.at(-1)?.end ?? start)} ${yAt(i)}H${right}`}
                />
              )}
              {known.map(({ start, end }) => (
                <rect
                  key={start}
                  x={x(start)}
                  y={yAt(i) - 4}
                  width={Math.max(2, Math.min(right, x(end)) - x(start))}
                  height="8"
                />
              ))}
              <text class="end" x={right + 12} y={yAt(i) + 4.5}>
                {lacks ? "missing" : "seen"}
              </text>
            </g>
          ))}
          {lines.map(line)}
          <g class="start">
            <rect
              x={x(given) - Math.max(13, text.length * 4.5 + 6)}
              y={y(source) - 9}
              width={Math.max(26, text.length * 9 + 12)}
              height="18"
              rx="9"
            />
            <text x={x(given)} y={y(source) + 4.5}>{text}</text>
          </g>
          {scale.folds.map((share, i) => {
            const at = left + share * (right - left);
            return (
              <g key={i} class="fold">
                <path
                  class="gap"
                  d={`M${at - 2} ${TOP - 12}h10l-6 ${bottom - TOP + 24}h-10z`}
                />
                <path
                  d={`M${at - 2} ${TOP - 12}l-6 ${bottom - TOP + 24}M${
                    at + 8
                  } ${TOP - 12}l-6 ${bottom - TOP + 24}`}
                />
              </g>
            );
          })}
          {types.map(({ message, type, box }) => (
            <text key={message} class="hop-type" x={box.x} y={box.y + 10}>
              {type}
            </text>
          ))}
          {hasWall && walls.length > 0 && (
            <text
              class="wall"
              x={lastCross + 16}
              y={wall + 4.5}
            >
              {isWide
                ? `${
                  formatNodes(lacking.flatMap(({ nodes }) => nodes))
                } cannot receive from ${source}`
                : "partitioned"}
            </text>
          )}
          <g class="times">
            {times.map(({ x, text }) => (
              <text key={x} x={x} y={bottom + 24}>{text}</text>
            ))}
          </g>
          <line ref={now} class="now" y1={TOP - 10} y2={bottom + 8} />
        </svg>
      )}
    </div>
  );
}

/** Describes the route for screen readers. */
function summaryOf({ value, lanes, source, start }: Route): string {
  const names = (lacks: boolean) =>
    formatNodes(
      lanes.filter((lane) => lane.lacks === lacks).flatMap(({ nodes }) =>
        nodes
      ),
    );
  return `Route of ${value}: sent to ${source} at ${moment(start)}. ` +
    `At the end, it had been seen at ${names(false) || "no node"}` +
    (names(true) ? ` but was missing from ${names(true)}.` : ".");
}
