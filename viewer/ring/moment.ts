/**
 * A cluster at a moment, as plain data: what the ring draws. A finished run and
 * one that goes on give the same.
 *
 * @module
 */

/**
 * What a node's rim says of a value: `has`: it, but not everybody; `all`:
 * everybody has it; `lacks`: it missed it; `none`: it can't have it yet.
 */
export type Slot = "has" | "all" | "lacks" | "none";

/**
 * What a node knows: a slot for each value, by time, or how much of all, from 0
 * to 1. A single slot is a whole ring: the way of one value.
 */
export type Rim = readonly Slot[] | number;

/** A value that a node wears, and what it is: `last id`. */
export interface Badge {
  readonly token: string;
  readonly says: string;
}

export interface NodeNow {
  readonly name: string;
  readonly is: "up" | "down" | "paused";
  /** Whether a hand did it that it is down or paused. */
  readonly byHand?: boolean;
  /** Absent where nobody can say what it knows. */
  readonly rim?: Rim;
  readonly badge?: Badge;
}

export interface LinkNow {
  readonly between: readonly [string, string];
  /** Absent if both hear each other. */
  readonly cut?: "luck" | "hand";
  /** Whether it has nothing to do with what is told. */
  readonly isAside?: boolean;
}

export interface MessageNow {
  /** The same as long as it is under way. */
  readonly id: number;
  /** Names of nodes and services; whoever is neither is a client. */
  readonly from: string;
  readonly to: string;
  /** How far it is, from 0 to 1. */
  readonly share: number;
  /** What it brings, as short as a token is: `32`, `+3`. Absent: a dot. */
  readonly token?: string;
  /** Whether it asks for something, and brings nothing. */
  readonly isQuestion?: boolean;
  /** Since it got lost, from 0 to 1, when it can't be seen any more. */
  readonly lost?: number;
}

export interface Moment {
  readonly nodes: readonly NodeNow[];
  /** What else has a name in the network, such as `lin-kv`. */
  readonly services?: readonly string[];
  readonly links: readonly LinkNow[];
  readonly messages: readonly MessageNow[];
}

/** Something in the ring that can be clicked. */
export type Target =
  | { readonly kind: "node"; readonly node: string }
  | { readonly kind: "link"; readonly link: readonly [string, string] }
  /** Its {@linkcode MessageNow.id}. */
  | { readonly kind: "message"; readonly message: number };

/** Among so many nodes all links are drawn, and each value has a slot. */
export const MOST_WHOLE = 9;
/** More values than this have no slots of their own. */
export const MOST_SLOTS = 64;
