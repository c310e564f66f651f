/**
 * Attributes failed requests to a fault that dropped or delayed their messages.
 *
 * @module
 */
import { capital, counted } from "@glomers/common";
import {
  type Draft,
  inHistoryOrder,
  say,
  type Step,
} from "@glomers/checkers/findings";
import { isClient, who } from "@glomers/checkers/history";
import { type RunDocument } from "../../run/document.ts";
import { droppedBy, lossFacts } from "../drops.ts";
import { droppedStep, faultStep, outcomeFact, sentStep } from "../steps.ts";
import { failureSteps, largestFirst, nameOf, typeOf } from "./bug.ts";
import { type FailedRequest } from "./failures.ts";

/** A fault's effect on one request. */
interface Effect {
  readonly failure: FailedRequest;
  /** A clause that completes "During the request, ...". */
  readonly clause: string;
  readonly steps: readonly Step[];
}

function effectOn(
  run: RunDocument,
  failure: FailedRequest,
): Effect | undefined {
  const { root, request, operation } = failure;
  const { message } = root;
  const sender = isClient(message.from) && operation !== undefined
    ? message === request ? who(operation) : "a forwarding node"
    : nameOf(message.from);
  const route = `${typeOf(message)} from ${sender} to ${nameOf(message.to)}`;
  const outcome = operation === undefined ? [] : [outcomeFact(operation)];
  const agent = droppedBy(run, message);
  if (root.kind === "dropped" && agent !== undefined) {
    return {
      failure,
      clause: `${agent} dropped a message`,
      steps: [
        droppedStep(
          message,
          say`${capital(agent)} dropped ${route}.`,
          ...lossFacts(run, message).slice(1),
          ...outcome,
        ),
      ],
    };
  }
  if (root.kind !== "down") return undefined;
  const { to } = message;
  const { fault } = root;
  const killed = fault.why === undefined ? "was killed" : "stopped";
  const verb = fault.kind === "pause" ? "was paused" : killed;
  const subject = isClient(message.from) ? capital(sender) : sender;
  const sending = say`${subject} sent ${typeOf(message)} to ${to}.`;
  const isShown = message === request && request.isDelivered;
  return {
    failure,
    clause: `the recipient of a message ${verb}`,
    steps: [
      faultStep(fault, [to], say`${to} ${verb}.`),
      ...isShown ? [] : [sentStep(message, sending, ...outcome)],
    ],
  };
}

/**
 * Returns a cause and its timeline if a fault affected any of the given
 * failures. The count is a lower bound, because each failure is traced to only
 * one root.
 */
export function blameFaults(
  run: RunDocument,
  failures: readonly FailedRequest[],
): Pick<Draft, "cause" | "steps"> | undefined {
  const effects = failures.flatMap((failure) => effectOn(run, failure) ?? []);
  if (effects.length === 0) return undefined;
  const [group] = largestFirst(effects, ({ clause }) => clause);
  const [{ failure, clause, steps }] = group;
  return {
    cause: {
      type: "during-a-fault",
      text: say`During at least ${
        counted(group.length, "unsuccessful request")
      }, ${clause}.`,
      facts: steps.flatMap(({ facts = [] }) => facts),
    },
    steps: inHistoryOrder([...failureSteps(failure), ...steps]),
  };
}
