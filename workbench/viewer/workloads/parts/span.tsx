/** Lets the user choose the time range of a chart. @module */
import { type ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { type RunDocument } from "@glomers/analysis";
import { OneOf } from "../../ui/one_of.tsx";
import { type View, whole } from "../../diagram/view.ts";

/**
 * Returns the chosen time range and a control for choosing it. The range is
 * either the whole run or the range that is visible in the space-time diagram.
 */
export function useSpan(
  run: RunDocument,
  view: View,
): [View, ComponentChildren] {
  const [span, choose] = useState<"run" | "diagram">("run");
  const fullView = useMemo(() => whole(run.duration), [run]);
  return [
    span === "run" ? fullView : view,
    <OneOf
      key="span"
      label="Time range"
      now={span}
      all={[["run", "Whole run"], ["diagram", "Same as diagram"]]}
      choose={choose}
    />,
  ];
}
