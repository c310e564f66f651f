/**
 * The adds and reads of a linearizable counter.
 *
 * @module
 */
import { type Op } from "../../history/history.ts";

/** An add that took effect or may have taken effect. */
export interface Add {
  readonly delta: bigint;
  readonly begin: number;
  /** The index of the acknowledgment, or infinity if there is none. */
  readonly end: number;
}

/** A successful read. */
export interface Read {
  readonly op: Op;
  readonly value: bigint;
  readonly begin: number;
  readonly end: number;
  /** The bounds on the value. */
  least: bigint;
  most: bigint;
}
