/**
 * Compares the `check` command on a long history that has one late violation
 * with the same history without it.
 *
 * @module
 */
import { Random } from "@glomers/cluster";
import { type Row } from "../../row.ts";
import { check, EXIT } from "../commands.ts";
import { type Request, runClients } from "../inputs/clients.ts";
import { CLIENTS, type Input } from "../inputs/histories.ts";
import { measureInTurns } from "../measure.ts";
import { ratio } from "../ratios.ts";
import { inWorkspace } from "../workspace.ts";

/** A simulated object whose updates all have unique values. */
interface Subject {
  readonly model: string;
  readonly operations: number;
  readonly read: string;
  /** The updates, as functions from a state and a value to the next state. */
  readonly updates: Readonly<
    Record<string, (state: never, value: string) => unknown>
  >;
  readonly init: unknown;
}

const overwrite = (_: unknown, value: string) => value;

const SUBJECTS: readonly Subject[] = [{
  model: "register",
  operations: 50_000,
  read: "read",
  updates: { write: overwrite },
  init: null,
}, {
  model: "kv",
  operations: 8000,
  read: "get",
  updates: { put: overwrite, append: (text: string, value) => text + value },
  init: "",
}, {
  model: "linearizable-set",
  operations: 1500,
  read: "read",
  updates: { add: (elements: string[], value) => [...elements, value] },
  init: [],
}];

/** The number of updates that the stale read misses. */
const STALENESS = 40;

/** The target, as a multiple of the time for the valid history. */
const LIMIT = 10;
const ROUNDS = 3;

function inputOf(subject: Subject, hasStaleRead: boolean): Input {
  const { model, operations, read, updates, init } = subject;
  const events = () => {
    const random = new Random("bench");
    const states = [init];
    let count = 0;
    let isDue = hasStaleRead;
    const nextRequest = (): Request => {
      const value = `${++count};`;
      if (random.chance(0.5)) {
        const f = random.pick(Object.keys(updates));
        const apply = () => {
          states.push(updates[f](states.at(-1) as never, value));
          return { type: "ok", value } as const;
        };
        return { f, value, apply };
      }
      const isStale = isDue && count > 0.75 * operations;
      if (isStale) isDue = false;
      const apply = () =>
        ({ type: "ok", value: states.at(isStale ? -STALENESS : -1) }) as const;
      return { f: read, value: null, apply };
    };
    return runClients(nextRequest, { operations, clients: CLIENTS }, random);
  };
  return { model, events };
}

export const rows = (): Iterable<Row> =>
  inWorkspace(function* (workspace) {
    for (const subject of SUBJECTS) {
      const [invalid, valid] = [true, false].map((hasStaleRead) =>
        workspace.write(inputOf(subject, hasStaleRead))
      );
      const [ours, theirs] = measureInTurns(ROUNDS, [
        { ...check(invalid), codes: [EXIT.invalid] },
        check(valid),
      ]);
      const size = subject.operations.toLocaleString("en");
      yield ratio("seconds", {
        area: "violations",
        work: `a stale read among ${size} operations of ${subject.model}`,
        ours,
        other: "the valid history",
        theirs,
      }, LIMIT);
    }
  });
