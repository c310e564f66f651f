/**
 * Encodes the diagram's state as a URL fragment, such as `#t=3.21-3.61&m=8123`.
 *
 * @module
 */
import { type RunDocument } from "@glomers/analysis";
import { type HighlightMode } from "./highlight.ts";
import { type Selection } from "./scene.ts";
import { type View, zoom } from "./view.ts";

/** The visible time range, the selection and the highlight mode. */
export interface DiagramState {
  readonly view: View;
  readonly selection?: Selection;
  readonly lighting: HighlightMode;
  /** The index of the finding that is shown. */
  readonly finding: number;
}

const letters = { message: "m", operation: "o", fault: "f" } as const;
const kinds = ["message", "operation", "fault"] as const;

/**
 * Returns the URL fragment. Times are in seconds, precise to a thousandth of
 * the visible range.
 */
export function formatFragment(place: DiagramState): string {
  const { view: { start, end }, selection, lighting, finding } = place;
  const digits = Math.max(0, Math.ceil(6 - Math.log10(end - start)));
  const time = (ms: number) =>
    String(Number((ms / 1000).toFixed(Math.min(9, digits))));
  const parts = [`t=${time(start)}-${time(end)}`];
  if (selection) parts.push(`${letters[selection.kind]}=${selection.at}`);
  if (lighting !== "all") parts.push(`light=${lighting}`);
  if (finding > 0) parts.push(`finding=${finding + 1}`);
  return `#${parts.join("&")}`;
}

/** Parses a URL fragment. Returns undefined if it has no valid time range. */
export function parseFragment(
  address: string,
  run: RunDocument,
): DiagramState | undefined {
  const parts = new URLSearchParams(address.replace(/^#/, ""));
  const [, from, to] = /^(-?[\d.]+)-(-?[\d.]+)$/.exec(parts.get("t") ?? "") ??
    [];
  const [start, end] = [Number(from) * 1000, Number(to) * 1000];
  if (!(end > start)) return undefined;
  const counts = {
    message: run.messages?.count ?? 0,
    operation: run.operations.length,
    fault: run.faults.length,
  };
  const selection = kinds.map((kind) => ({
    kind,
    at: parseIndex(parts.get(letters[kind]), counts[kind]),
  })).find(({ at }) => at >= 0);
  const finding = Number(parts.get("finding") ?? 1) - 1;
  const light = parts.get("light");
  return {
    view: zoom({ start, end }, 1, (start + end) / 2, run.duration),
    selection,
    lighting: light === "cone" || light === "value" ? light : "all",
    finding: Math.max(0, parseIndex(String(finding), run.findings.length)),
  };
}

/**
 * Parses an index below `count`. Returns -1 if the text is not such an index.
 */
function parseIndex(text: string | null, count: number): number {
  return text !== null && /^\d+$/.test(text) && Number(text) < count
    ? Number(text)
    : -1;
}
