/**
 * Why an id was given out twice: what happened between the two times.
 *
 * @module
 */
import { type Finding } from "../../checkers/findings/finding.ts";
import { type Cause } from "../../checkers/findings/finding.ts";
import { list, say } from "../../checkers/findings/sentence.ts";
import { type Operation, type RunDocument } from "../run/document.ts";
import { answeredBy } from "./asked.ts";
import { isSet } from "./setting.ts";

/** Adds to the story of an id why its nodes gave it twice. */
export function tellIds(run: RunDocument): (story: Finding) => Finding {
  return (story) => {
    const [first, second] = story.steps
      .flatMap(({ operation = -1 }) => run.operations[operation] ?? []);
    const isExplained = story.cause !== undefined;
    return isExplained || first === undefined || second === undefined
      ? story
      : { ...story, cause: causeOf(run, first, second) };
  };
}

function causeOf(
  run: RunDocument,
  first: Operation,
  second: Operation,
): Cause | undefined {
  const [node, other] = [first, second].map((it) => answeredBy(run, it));
  if (node !== other) {
    return {
      type: "same-everywhere",
      text: say`Nothing in the id says which node gave it: ${
        list([node, other])
      } came to the same.`,
      lesson: "unique_ids/2_name_and_count",
    };
  }
  const between = run.faults.filter(({ start, nodes }) =>
    nodes.includes(node) && first.start <= start && start <= second.start
  );
  const kill = between.findLast(({ kind }) => kind === "kill");
  const forgotten: Cause | undefined = kill && {
    type: "forgotten",
    text:
      say`${node} was killed in between, forgot what it had given out, and began again.`,
    lesson: "unique_ids/2_name_and_count",
  };
  if (kill && beginsAlike(run, node, kill.start)) return forgotten;
  const jump = between.find(({ f }) => f === "skew");
  if (jump === undefined && !isSet(run, "clock-skew")) return forgotten;
  const killed = kill
    ? " It was killed in between, and forgot its last id."
    : "";
  return {
    type: "clock-jumped",
    text: jump
      ? say`${node} takes ids from its clock, and that was set in between: ${jump.label}.`
      : say`${node}'s clock can jump back (--clock-skew), and then ids made of the time come again.${killed}`,
    lesson: "unique_ids/3_name_and_time",
  };
}

/** Whether a node's very first id came again after a kill: it counts. */
function beginsAlike(
  { operations }: RunDocument,
  node: string,
  killed: number,
): boolean {
  const ids = operations.filter(({ type }) => type === "ok");
  const first = JSON.stringify(ids.find((it) => it.node === node)?.result);
  return ids.some(({ start, result }) =>
    start > killed && JSON.stringify(result) === first
  );
}
