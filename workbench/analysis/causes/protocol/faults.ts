/**
 * Attributes failed requests to a fault that dropped or delayed their messages.
 *
 * @module
 */
import {
  capital,
  type Draft,
  inHistoryOrder,
  say,
  type Step,
} from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import { isClient } from "../../run/recording.ts";
import { droppedStep, faultStep, outcomeFact, sentStep } from "../steps.ts";
import { failureSteps, largestFirst, nameOf, typeOf } from "./bug.ts";
import { type FailedRequest } from "./failures.ts";

/** A fault's effect on one request. */
interface Effect {
  readonly failure: FailedRequest;
  /** A clause that completes "depended on a message ...". */
  readonly clause: string;
  readonly steps: readonly Step[];
}

function effectOn(failure: FailedRequest): Effect | undefined {
  const { root, request, operation } = failure;
  const { message } = root;
  const sender = isClient(message.from) && operation !== undefined
    ? who(operation)
    : nameOf(message.from);
  const route = `${typeOf(message)} from ${sender} to ${nameOf(message.to)}`;
  const outcome = operation === undefined ? [] : [outcomeFact(operation)];
  if (root.kind === "dropped") {
    const agent = message.fate === "cut off" ? "a partition" : "the network";
    return {
      failure,
      clause: `that ${agent} dropped`,
      steps: [
        droppedStep(
          message,
          say`${capital(agent)} dropped ${route}.`,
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
    clause: `to a node that ${verb}`,
    steps: [
      faultStep(fault, [to], say`${to} ${verb}.`),
      ...isShown ? [] : [sentStep(message, sending, ...outcome)],
    ],
  };
}

/**
 * Returns a cause and its timeline if faults explain most of the given
 * failures.
 */
export function blameFaults(
  failures: readonly FailedRequest[],
): Pick<Draft, "cause" | "steps"> | undefined {
  const effects = failures.flatMap((failure) => effectOn(failure) ?? []);
  if (effects.length === 0 || 2 * effects.length < failures.length) {
    return undefined;
  }
  const [group] = largestFirst(effects, ({ clause }) => clause);
  const [{ failure, clause, steps }] = group;
  const requests = group.length === 1
    ? "One request"
    : `${group.length} requests`;
  return {
    cause: {
      type: "during-a-fault",
      text: say`${requests} depended on a message ${clause}.`,
      facts: steps.flatMap(({ facts = [] }) => facts),
    },
    steps: inHistoryOrder([...failureSteps(failure), ...steps]),
  };
}
