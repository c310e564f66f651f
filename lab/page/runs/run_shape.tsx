/**
 * A run's signature in the list: the same curve as below its cluster.
 *
 * @module
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { type ListedRun, type Signature } from "../../../viewer/run/listing.ts";

/** One after the other: each takes the server a moment. */
let last: Promise<unknown> = Promise.resolve();

const known = new Map<string, Promise<Signature | undefined>>();

function ask(id: string): Promise<Signature | undefined> {
  const address = id.split("/").map(encodeURIComponent).join("/");
  return known.getOrInsertComputed(id, () => {
    const answer = last.then(async () => {
      const response = await fetch(`/shapes/${address}`);
      const found: Signature | null = response.ok
        ? await response.json()
        : null;
      return found ?? undefined;
    }).catch(() => undefined); // the lab was ended: the list says so
    last = answer;
    return answer;
  });
}

/** In the picture's own units. */
const [WIDE, HIGH] = [190, 34];

export function Shape({ run }: { readonly run: ListedRun }) {
  const ref = useRef<SVGSVGElement>(null);
  const [shape, show] = useState<Signature>();
  const { id, state } = run;
  // Only what somebody looks at.
  useEffect(() => {
    if (ref.current === null || state !== "judged") return;
    let isOver = false;
    const observer = new IntersectionObserver(([{ isIntersecting }]) => {
      if (!isIntersecting) return;
      observer.disconnect();
      ask(id).then((found) => isOver || show(found));
    });
    observer.observe(ref.current);
    return () => {
      isOver = true;
      observer.disconnect();
    };
  }, [id, state]);
  const { heights = [], mood = "soft" } = shape ?? {};
  const base = HIGH - 4;
  const curve = heights.map((high, i) =>
    `L${i / (heights.length - 1) * WIDE} ${base - high * (base - 4)}`
  ).join("");
  return (
    <svg
      ref={ref}
      viewBox={`0 0 ${WIDE} ${HIGH}`}
      preserveAspectRatio="none"
      class={mood}
      aria-hidden="true"
    >
      <path d={`M0 ${base}${curve}L${WIDE} ${base}z`} fill="currentColor" />
      <path d={`M0 ${base}H${WIDE}`} stroke="currentColor" stroke-width="2" />
    </svg>
  );
}
