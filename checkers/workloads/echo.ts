import { wrongOperations } from "../findings/anomalies.ts";
import { sameJson, stringifyJson } from "../util/json.ts";
import { type History, type Op, pairs } from "../history.ts";
import { type CheckResult } from "../result.ts";
import { say, token } from "../findings/sentence.ts";
import { storyOf } from "../findings/build.ts";
import { errorWords } from "../run/failures.ts";
import { faultPeriods, isDown, isKeptFromClient } from "../run/faults.ts";

/**
 * Every request is answered with its payload. Only one that was under way while
 * its node was killed or paused, or a hand dropped or delayed a message between
 * this and a client, may go without an answer.
 */
export function checkEcho(history: History): CheckResult {
  const faults = faultPeriods(history);
  const wasDown = ({ node, index }: Op, complete: Op) =>
    node !== undefined &&
    faults.some((fault) =>
      (isDown(node, fault) || isKeptFromClient(fault.begin, node)) &&
      fault.begin.index < complete.index &&
      index < (fault.end?.index ?? Infinity)
    );
  let excused = 0;
  const errors = pairs(history).flatMap(({ invoke, complete }) => {
    if (complete === undefined) return [];
    if (complete.type !== "ok" && wasDown(invoke, complete)) {
      excused++;
      return [];
    }
    const { value } = complete;
    const echo = typeof value === "object" && value !== null &&
        "echo" in value
      ? value.echo
      : undefined;
    if (sameJson(echo, invoke.value)) return [];
    const received = complete.type === "ok" ? value ?? null : null;
    const why = complete.type === "ok" ? undefined : errorWords(complete);
    const { value: sent, node } = invoke;
    return [{ sent, received, why, node, index: complete.index }];
  });
  const explanation = errors.slice(0, 3).map(({ sent, received, why, node }) =>
    `echo: sent ${stringifyJson(sent)}${
      node === undefined ? "" : ` to ${node}`
    }, but received ${
      why === undefined ? stringifyJson(received) : `no proper reply (${why})`
    }`
  );
  return {
    valid: errors.length === 0,
    ...(excused > 0 && { asMaelstrom: { valid: false, ignores: [] } }),
    ...wrongOperations(errors, explanation),
    details: {
      errors: errors.map(({ sent, received }) => ({ sent, received })),
    },
    forms: { errors: "list", sent: "value", received: "value" },
    explanation,
    ...(errors.length > 0 && {
      stories: explanation.map((exactly, i) => {
        const { sent, received, why, index } = errors[i];
        return storyOf(history, "wrong", {
          op: index,
          explanation: exactly,
          tell: () => ({
            headline: why === undefined
              ? say`${token(sent)} came back as ${token(echoIn(received))}`
              : say`${token(sent)} never came back`,
            ...why !== undefined && { remarks: [say`Instead: ${why}.`] },
          }),
        });
      }),
    }),
  };
}

/** The text in an answer; of one without it the whole answer. */
const echoIn = (answer: unknown): unknown =>
  typeof answer === "object" && answer !== null && "echo" in answer
    ? answer.echo
    : answer;
