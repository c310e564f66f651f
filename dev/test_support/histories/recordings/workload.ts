/**
 * The interface between the reference implementations and the scheduler that
 * records their histories.
 *
 * @module
 */
import { type Random } from "@glomers/cluster";

/** The result of a conditional update whose condition was false. */
export const REFUSED = Symbol("refused");

/**
 * The kind of an operation, which limits the ways to record its result.
 *
 * - `query` returns a single value, or `null` if it finds nothing.
 * - `list` returns a list of values.
 * - `update` returns nothing.
 * - `decision` returns nothing, or is refused.
 * - `opaque` has a result that recorders do not restyle.
 */
export type Kind = "query" | "list" | "update" | "decision" | "opaque";

export interface Request {
  readonly f: string;
  readonly kind: Kind;
  readonly argument?: unknown;
  /** The key, if the implementation chooses it instead of the scheduler. */
  readonly key?: string;
  /** Whether the request must have a definite outcome. */
  readonly isDefinite?: boolean;
  /** Whether the request is a read that the history marks as final. */
  readonly isFinal?: boolean;
  /** Applies the request atomically, and returns its result. */
  readonly apply: () => unknown;
}

/** A request that runs while no other one is in flight. */
export interface SequentialRequest extends Request {
  /** Whether the request fails without taking effect. */
  readonly fails?: boolean;
  /** The process, if it must differ from that of the other steps. */
  readonly process?: number;
}

/** A correct implementation of one object, such as a register. */
export interface Implementation {
  /** Returns a random request of a process. */
  next(process: number): Request;
  /** Returns the steps that begin a history. */
  opening?(): SequentialRequest[];
  /** Returns the steps that end a history, such as a final read. */
  closing?(): SequentialRequest[];
  /** Named steps that no correct implementation can produce, from any state. */
  readonly violations: Readonly<Record<string, () => SequentialRequest[]>>;
}

/** The sources of values for an implementation. */
interface Sources {
  readonly random: Random;
  /** Returns a positive integer that the history has not used yet. */
  readonly fresh: () => number;
  /** Returns a process that the history has not used yet. */
  readonly newProcess: () => number;
}

export interface Workload {
  /** Whether the scheduler may run several objects, each under its own key. */
  readonly allowsKeys: boolean;
  /** Other common names of the functions. */
  readonly aliases?: Readonly<Record<string, string>>;
  create(sources: Sources): Implementation;
}

/** A value that no operation writes. */
export const PHANTOM = 9999;

export function request(
  f: string,
  kind: Kind,
  argument: unknown,
  apply: () => unknown,
): Request {
  return { f, kind, argument, apply };
}

/** Returns a request whose result does not depend on the state. */
export function query(f: string, kind: Kind, result: unknown): Request {
  return request(f, kind, undefined, () => result);
}

/** Returns a request that changes the state and has no result. */
export function update(
  f: string,
  argument: unknown,
  effect: () => unknown = () => {},
): Request {
  return request(f, "update", argument, () => void effect());
}

export function failing(request: Request): SequentialRequest {
  return { ...request, fails: true };
}
