/**
 * Where everything in the ring is, and what is at a place in it.
 *
 * @module
 */
import { distanceTo } from "../diagram/messages/lines.ts";
import {
  type LinkNow,
  type MessageNow,
  type Moment,
  MOST_WHOLE,
  type Target,
} from "./moment.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Spot extends Point {
  readonly radius: number;
  /** Away from the ring's middle, in radians. */
  readonly angle: number;
}

/** In CSS pixels. */
export interface Layout {
  readonly width: number;
  readonly height: number;
  /** Nodes and services by name. */
  readonly spots: ReadonlyMap<string, Spot>;
  /** Of a node's circle, and of the middle of its rim. */
  readonly radius: number;
  readonly rim: number;
  /** How thick the rim is. */
  readonly thick: number;
  /** Of a token's type. */
  readonly size: number;
}

/** A node's circle is never smaller or larger. */
const [SMALLEST, LARGEST] = [8, 44];
/** Where the ring is lower than this, there is less room around it. */
const LOW = 300;
/** How much wider than high the ring may be; on low stages it is wider. */
const [ROUND, WIDE] = [1.28, 1.6];

export function layoutOf(
  { nodes, services = [] }: Pick<Moment, "nodes" | "services">,
  width: number,
  height: number,
): Layout {
  const count = nodes.length;
  const isCrowd = count > MOST_WHOLE;
  const isLow = height < LOW;
  const edge = isLow ? 27 : 40;
  const few = Math.max(
    isLow ? 17 : 20,
    Math.min(LARGEST, Math.min(width, height * 1.15) * 0.074),
  );
  const most = isLow ? WIDE : ROUND;
  const halfOf = (radius: number) => {
    const high = Math.max(0, (height - 2 * (radius + edge)) / 2);
    // Of an odd number nobody stands at the lowest point.
    const down = count > 2 && count % 2 === 1
      ? 2 * high / (1 + Math.cos(Math.PI / count))
      : high;
    const wide = Math.min(width / 2 - radius - 34, down * most);
    return { high, down, wide: Math.max(0, wide) };
  };
  // Many stand so close that their rims just do not touch.
  const crowd = halfOf(SMALLEST);
  const apart = Math.PI * (crowd.wide + crowd.down) / Math.max(1, count);
  const radius = isCrowd
    ? Math.max(SMALLEST, Math.min(few, (apart / 2 - 4) / 1.36))
    : few;
  const { high, down, wide } = halfOf(radius);
  const angles = isCrowd ? evenly(count, wide, down) : nodes.map((_, i) =>
    // Two stand beside each other.
    (count === 2 ? Math.PI : TOP) + i * 2 * Math.PI / count
  );
  const middle = count <= 2 ? height / 2 : radius + edge + down;
  const spots = new Map<string, Spot>();
  for (const [i, { name }] of nodes.entries()) {
    const angle = angles[i];
    const [x, y] = count === 1
      ? [0, services.length > 0 ? -high / 2 : 0]
      : [wide * Math.cos(angle), down * Math.sin(angle)];
    spots.set(name, { x: width / 2 + x, y: middle + y, radius, angle });
  }
  for (const [i, name] of services.entries()) {
    spots.set(name, {
      x: width / 2 + (i - (services.length - 1) / 2) * 96,
      y: count > 2
        ? middle
        : count === 1
        ? height / 2 + high / 2
        : height - radius - edge,
      radius: few * 0.7,
      angle: Math.PI / 2,
    });
  }
  return {
    width,
    height,
    spots,
    radius,
    rim: radius + Math.max(isCrowd ? 5 : 7, radius * 0.26),
    thick: Math.max(isCrowd ? 4 : 5, radius * 0.19),
    size: isCrowd ? 11 : Math.max(10.5, few * 0.43),
  };
}

const TOP = -Math.PI / 2;

/** Angles of points at equal distances along an ellipse, from its top on. */
function evenly(count: number, wide: number, high: number): number[] {
  const steps = 720;
  const at = (step: number) => TOP + 2 * Math.PI * step / steps;
  const lengths = [0];
  for (let i = 1; i <= steps; i++) {
    const [a, b] = [at(i - 1), at(i)];
    lengths.push(
      lengths[i - 1] + Math.hypot(
        wide * (Math.cos(b) - Math.cos(a)),
        high * (Math.sin(b) - Math.sin(a)),
      ),
    );
  }
  return Array.from({ length: count }, (_, i) => {
    const wanted = lengths[steps] * i / count;
    return at(lengths.findLastIndex((it) => it <= wanted));
  });
}

/** From rims to where a message starts and ends. */
const GAP = 6;

/** A place between two spots: 0 is at the rim of one, 1 at that of the other. */
export function between(
  { radius, rim }: Layout,
  a: Spot,
  b: Spot,
  share: number,
): Point {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const long = Math.hypot(dx, dy) || 1;
  const [start, end] = [a, b].map((it) => it.radius - radius + rim + GAP);
  const far = (start + share * (long - start - end)) / long;
  return { x: a.x + dx * far, y: a.y + dy * far };
}

/** How far from its node a client is. */
const AWAY = 38;

/** Where those are who have no place: outside, beside whom they talk to. */
function endsOf(
  layout: Layout,
  { from, to }: Pick<MessageNow, "from" | "to">,
): readonly [Spot, Spot] | undefined {
  const { spots, rim } = layout;
  const known = spots.get(from) ?? spots.get(to);
  if (known === undefined) return undefined;
  const client: Spot = {
    ...clientOf(layout, known),
    angle: known.angle,
    radius: known.radius - rim - GAP,
  };
  return [spots.get(from) ?? client, spots.get(to) ?? client];
}

/** Outside the ring; where a token would be cut off, further along the edge. */
function clientOf(
  { width, height, rim, size }: Layout,
  { x, y, angle }: Spot,
): Point {
  const far = rim + AWAY;
  const [right, down] = [far * Math.cos(angle), far * Math.sin(angle)];
  // Half a token of two digits, and a little.
  const [wide, high] = [size * 1.35, size];
  const inX = within(x + right, wide, width - wide) - x;
  const inY = within(y + down, high, height - high) - y;
  const besides = (it: number) => Math.sqrt(far ** 2 - it ** 2);
  const [dx, dy] = inY !== down
    ? [right < 0 ? -besides(inY) : besides(inY), inY]
    : inX !== right
    ? [inX, down > 0 ? besides(inX) : -besides(inX)]
    : [right, down];
  return {
    x: within(x + dx, wide, width - wide),
    y: within(y + dy, high, height - high),
  };
}

/** A number, or the nearest that is allowed. */
export const within = (it: number, least: number, most: number): number =>
  Math.max(least, Math.min(most, it));

/** Before the two bars of a cut link a message ends, in pixels. */
const WALL = 13;

/** Where a message is; undefined if both its ends are nowhere. */
export function pointOf(
  layout: Layout,
  message: Pick<MessageNow, "from" | "to" | "share">,
  isCut = false,
): Point | undefined {
  const ends = endsOf(layout, message);
  if (ends === undefined) return undefined;
  const [a, b] = ends;
  const long = Math.hypot(b.x - a.x, b.y - a.y) - 2 * (layout.rim + GAP);
  const wall = 0.5 - (layout.size + WALL) / Math.max(1, long);
  const share = isCut ? Math.min(wall, message.share) : message.share;
  return between(layout, a, b, share);
}

/** How near the pointer must be, in pixels. */
const [NEAR_NODE, NEAR_MESSAGE, NEAR_LINK] = [14, 19, 13];

/** What is at a place. */
export function targetAt(
  layout: Layout,
  { nodes, links, messages }: Moment,
  { x, y }: Point,
): Target | undefined {
  const far = (it: Point | undefined) =>
    it === undefined ? Infinity : Math.hypot(it.x - x, it.y - y);
  const node = nodes.find(({ name }) =>
    far(layout.spots.get(name)) < layout.radius + NEAR_NODE
  );
  if (node !== undefined) return { kind: "node", node: node.name };
  const message = nearest(
    messages.filter(({ lost, token }) => lost === undefined && token),
    (it) => far(pointOf(layout, it)),
    NEAR_MESSAGE,
  );
  if (message) return { kind: "message", message: message.id };
  const link = nearest(
    links,
    (it) => distanceToLink(layout, it, { x, y }),
    NEAR_LINK,
  );
  return link && { kind: "link", link: link.between };
}

function nearest<T>(
  all: readonly T[],
  far: (it: T) => number,
  most: number,
): T | undefined {
  let [best, least]: [T | undefined, number] = [undefined, most];
  for (const it of all) {
    const distance = far(it);
    if (distance < least) [best, least] = [it, distance];
  }
  return best;
}

/** Where a link leaves the rims of its nodes. */
export function endsOfLink(
  layout: Layout,
  { between: [from, to] }: LinkNow,
): readonly [Point, Point] | undefined {
  const [a, b] = [layout.spots.get(from), layout.spots.get(to)];
  return a && b && [between(layout, a, b, 0), between(layout, a, b, 1)];
}

function distanceToLink(layout: Layout, link: LinkNow, { x, y }: Point) {
  const ends = endsOfLink(layout, link);
  if (ends === undefined) return Infinity;
  const [start, end] = ends;
  return distanceTo({ x1: start.x, y1: start.y, x2: end.x, y2: end.y }, x, y);
}
