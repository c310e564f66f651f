/**
 * Parses and formats the steps of a schedule. A schedule lists the events of a
 * small run in the order in which they happen, for example
 * `request:0:add,deliver:n0:n1:1,timer`.
 *
 * @module
 */

/** A message between servers. */
export interface MessageName {
  readonly src: string;
  readonly dest: string;
  /**
   * The position of the message among those from `src` to `dest`, from 1.
   * Unlike a journal ID, it does not depend on the order of events at other
   * nodes.
   */
  readonly number: number;
}

/** One event of a schedule. */
export type ScheduleStep =
  | { readonly do: "warm-up"; readonly seconds: number }
  | { readonly do: "request"; readonly client: number; readonly f: string }
  | { readonly do: "deliver" | "drop" } & MessageName
  | { readonly do: "kill"; readonly node: string }
  | { readonly do: "timer" };

/** Returns the fields of a step in the order in which they are written. */
function fieldsOf(step: ScheduleStep): (string | number)[] {
  switch (step.do) {
    case "warm-up":
      return [step.seconds];
    case "request":
      return [step.client, step.f];
    case "deliver":
    case "drop":
      return [step.src, step.dest, step.number];
    case "kill":
      return [step.node];
    case "timer":
      return [];
  }
}

/** Formats a step as text without commas or spaces. */
export function formatScheduleStep(step: ScheduleStep): string {
  return [step.do, ...fieldsOf(step).map(encodeURIComponent)].join(":");
}

/** Parses a step, or returns undefined if the text is not a step. */
export function parseScheduleStep(text: string): ScheduleStep | undefined {
  let fields: string[];
  try {
    fields = text.split(":").map(decodeURIComponent);
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
  const step = stepOf(fields);
  const isComplete = step !== undefined && !fields.includes("") &&
    fieldsOf(step).length === fields.length - 1;
  return isComplete ? step : undefined;
}

const isNatural = (text: string): boolean => /^\d{1,9}$/.test(text);

function stepOf(
  [kind, first, second, third]: string[],
): ScheduleStep | undefined {
  switch (kind) {
    case "warm-up": {
      const seconds = Number(first);
      return seconds >= 0 && seconds < Infinity
        ? { do: kind, seconds }
        : undefined;
    }
    case "request":
      return isNatural(first)
        ? { do: kind, client: Number(first), f: second }
        : undefined;
    case "deliver":
    case "drop":
      return isNatural(third)
        ? { do: kind, src: first, dest: second, number: Number(third) }
        : undefined;
    case "kill":
      return { do: kind, node: first };
    case "timer":
      return { do: kind };
    default:
      return undefined;
  }
}
