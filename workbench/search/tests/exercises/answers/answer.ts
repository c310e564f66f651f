/**
 * The types of answers, and functions that build the entries of their lists.
 *
 * @module
 */
import { type Figures } from "@glomers/exercises";
import { type Program } from "@glomers/maelstrom";
import { programAt } from "../runner.ts";

export interface Answer {
  readonly stages: readonly string[];
  readonly name: string;
  readonly program: Program;
}

/** An answer that exceeds limits, or in whose runs an anomaly occurs. */
export type WrongAnswer =
  & Answer
  & (
    | {
      readonly anomaly: RegExp;
      /** Whether the few runs that an executable gets are not enough. */
      readonly isRare?: boolean;
    }
    | { readonly exceeded: readonly (keyof Figures)[] }
  );

export function answer(
  stages: readonly string[],
  name: string,
  program: Program,
): Answer {
  return { stages, name, program };
}

export async function lesson(
  stages: readonly string[],
  path: string,
): Promise<Answer> {
  return answer(stages, path, await programAt(`lessons/${path}.ts`));
}

/** Returns a wrong answer for each mistake that `anomalies` names. */
export function mistakes<Mistake extends string>(
  stages: readonly string[],
  programWith: (mistake?: Mistake) => Program,
  anomalies: Partial<Record<NoInfer<Mistake>, RegExp>>,
): WrongAnswer[] {
  const entries = Object.entries(anomalies) as [Mistake, RegExp][];
  return entries.map(([name, anomaly]) => ({
    ...answer(stages, name, programWith(name)),
    anomaly,
  }));
}

/** Marks answers that only the complete search of a stage rejects. */
export function rare(answers: readonly WrongAnswer[]): WrongAnswer[] {
  return answers.map((answer) => ({ ...answer, isRare: true }));
}
