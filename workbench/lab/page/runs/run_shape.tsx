/**
 * Draws the sparkline for an entry in the list of runs. The sparkline is a
 * small version of the curve in the run's timeline.
 *
 * @module
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { type ListedRun, type Signature } from "@glomers/analysis";

/**
 * The most recently queued request for a sparkline. Requests are sent one at a
 * time because each one is expensive for the server.
 */
let last: Promise<unknown> = Promise.resolve();

const cache = new Map<string, Promise<Signature | undefined>>();

function fetchSignature(id: string): Promise<Signature | undefined> {
  const address = id.split("/").map(encodeURIComponent).join("/");
  return cache.getOrInsertComputed(id, () => {
    const answer = last.then(async () => {
      const response = await fetch(`/shapes/${address}`);
      const found: Signature | null = response.ok
        ? await response.json()
        : null;
      return found ?? undefined;
    }).catch(() => undefined); // The list of runs already reports server errors.
    last = answer;
    return answer;
  });
}

/** The size of the sparkline, in SVG units. */
const [WIDTH, HEIGHT] = [190, 34];

export function Shape({ run }: { readonly run: ListedRun }) {
  const ref = useRef<SVGSVGElement>(null);
  const [shape, show] = useState<Signature>();
  const { id, state } = run;
  // Fetch the sparkline only when it scrolls into view.
  useEffect(() => {
    if (ref.current === null || state !== "judged") return;
    let isUnmounted = false;
    const observer = new IntersectionObserver(([{ isIntersecting }]) => {
      if (!isIntersecting) return;
      observer.disconnect();
      fetchSignature(id).then((found) => isUnmounted || show(found));
    });
    observer.observe(ref.current);
    return () => {
      isUnmounted = true;
      observer.disconnect();
    };
  }, [id, state]);
  const { heights = [], mood = "soft" } = shape ?? {};
  const base = HEIGHT - 4;
  const curve = heights.map((height, i) =>
    `L${i / (heights.length - 1) * WIDTH} ${base - height * (base - 4)}`
  ).join("");
  return (
    <svg
      ref={ref}
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      class={mood}
      aria-hidden="true"
    >
      <path d={`M0 ${base}${curve}L${WIDTH} ${base}z`} fill="currentColor" />
      <path d={`M0 ${base}H${WIDTH}`} stroke="currentColor" stroke-width="2" />
    </svg>
  );
}
