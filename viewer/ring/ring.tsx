/**
 * The cluster at a moment: nodes wear what they know, values travel as tokens.
 * What is in it can be clicked, and reached by keyboard.
 *
 * @module
 */
import { useEffect, useMemo, useRef } from "preact/hooks";
import { between, layoutOf, type Point, targetAt } from "./layout.ts";
import { type Moment, type Target } from "./moment.ts";
import { blank, useSize } from "../ui/canvas.ts";
import { useColours } from "../ui/colors.ts";
import { drawRing, type RingPicture } from "./draw_ring.ts";

export interface RingProps {
  /** What is drawn, asked anew for each frame. */
  readonly now: () => Moment;
  /** Calls back whenever there is something new to draw. @returns ends that */
  readonly watch: (changed: () => void) => () => void;
  /** What it shows, for who can't see it. */
  readonly label: string;
  /** What a click does, such as `kill n2`; undefined: nothing. */
  readonly deed?: (target: Target) => string | undefined;
  readonly act?: (target: Target) => void;
  /** What else can be done: a right click, a long press, or `m`. */
  readonly menu?: (target: Target, at: Point) => void;
  /** A node that asks to be clicked, with its words. */
  readonly invite?: RingPicture["invite"];
  /** Whatever changes the colours of the stage. */
  readonly mood?: string;
}

/** A finger that stays so long asks for the menu, in ms. */
const LONG_PRESS = 500;

/** More nodes leave no corner free for words. */
const MOST_WITH_CORNERS = 5;

export function Ring(props: RingProps) {
  const { now, watch, label, deed, act, menu, invite, mood } = props;
  const room = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const { width, height } = useSize(room);
  const colours = useColours(room, mood);
  const { nodes, services, links } = now();
  const names = [...nodes.map(({ name }) => name), "", ...services ?? []];
  const layout = useMemo(() => layoutOf({ nodes, services }, width, height), [
    names.join(" "),
    width,
    height,
  ]);
  const pointed = useRef<Target>();
  const paint = useRef(() => {});
  const pressed = useRef<ReturnType<typeof setTimeout>>();

  useEffect(() => {
    paint.current = () => {
      const pen = blank(canvas.current, width, height);
      if (pen === undefined) return;
      const target = pointed.current;
      const says = target && deed?.(target);
      const over = target && says !== undefined ? { target, says } : undefined;
      drawRing(pen, { moment: now(), layout, colours, over, invite });
    };
    paint.current();
    return watch(() => paint.current());
  }, [now, watch, layout, colours, deed, invite, width, height]);

  const point = (target: Target | undefined) => {
    pointed.current = target;
    if (canvas.current) canvas.current.style.cursor = target ? "pointer" : "";
    paint.current();
  };
  const under = ({ offsetX: x, offsetY: y }: MouseEvent) => {
    const target = targetAt(layout, now(), { x, y });
    return target && deed?.(target) !== undefined ? target : undefined;
  };
  const offer = (target: Target, at: Point) => {
    clearTimeout(pressed.current);
    menu?.(target, { x: at.x, y: at.y + (room.current?.offsetTop ?? 0) });
  };

  /** The same for the keyboard: each node and each link is a button. */
  const button = (target: Target, at: Point) => {
    const says = deed?.(target);
    return says !== undefined && (
      <button
        key={JSON.stringify(target)}
        type="button"
        aria-label={says}
        style={{ left: `${at.x}px`, top: `${at.y}px` }}
        onClick={() => act?.(target)}
        onFocus={() => point(target)}
        onBlur={() => point(undefined)}
        onKeyDown={(event) => {
          if (event.key !== "m" || menu === undefined) return;
          event.preventDefault();
          event.stopPropagation();
          offer(target, at);
        }}
      />
    );
  };
  return (
    <div
      ref={room}
      class={nodes.length > MOST_WITH_CORNERS ? "round full" : "round"}
    >
      <canvas
        ref={canvas}
        role="img"
        aria-label={label}
        onClick={(event) => {
          const target = under(event);
          if (target) act?.(target);
        }}
        onPointerMove={(event) => {
          if (event.pointerType !== "touch") point(under(event));
        }}
        onPointerLeave={() => {
          clearTimeout(pressed.current);
          point(undefined);
        }}
        onPointerDown={(event) => {
          const target = under(event);
          if (event.pointerType !== "touch" || !target || !menu) return;
          const { offsetX: x, offsetY: y } = event;
          pressed.current = setTimeout(
            () => offer(target, { x, y }),
            LONG_PRESS,
          );
        }}
        onPointerUp={() => clearTimeout(pressed.current)}
        onContextMenu={(event) => {
          const target = under(event);
          if (!target || !menu) return;
          event.preventDefault();
          offer(target, { x: event.offsetX, y: event.offsetY });
        }}
      />
      {width > 0 && nodes.map(({ name }) => {
        const spot = layout.spots.get(name);
        return spot && button({ kind: "node", node: name }, spot);
      })}
      {width > 0 && links.map(({ between: link }) => {
        const [a, b] = link.map((it) => layout.spots.get(it));
        return a && b &&
          button({ kind: "link", link }, between(layout, a, b, 0.5));
      })}
    </div>
  );
}
