/**
 * Messages, and the types of message that a program declares.
 *
 * @module
 */
import {
  type Fields,
  literal,
  object,
  type ObjectOf,
  type Shape,
} from "./shapes.ts";

/** The content of a message: its `type`, and the fields of that type. */
export interface Body {
  /** The type of the message. */
  readonly type: string;
  /** On requests: the number that the sender has given to this message. */
  readonly msg_id?: number;
  /** On replies: the `msg_id` of the request. */
  readonly in_reply_to?: number;
  /** The fields of this type. */
  readonly [field: string]: unknown;
}

/** A message, sent as one line of JSON. */
export interface Message<B = Body> {
  /** The sender. */
  readonly src: string;
  /** The receiver. */
  readonly dest: string;
  /** The content. */
  readonly body: B;
}

/** A message to send. Call a {@linkcode MessageType} to create one. */
export interface Outgoing {
  /** The content. */
  readonly body: Body;
}

/** A request to send, and the shape of its reply. */
export interface OutgoingRequest<R extends Body> extends Outgoing {
  /** The shape of the reply, its type included. */
  readonly answer: Shape<R>;
}

/** The fields of a message. They may be left out if all are optional. */
export type Arguments<B> = Record<never, never> extends B ? [fields?: B]
  : [fields: B];

/** The reply to a request of type `t` has type `t_ok`. */
export type ReplyTo<T extends string, R> = { readonly type: `${T}_ok` } & R;

/** A type of message. Call it to create a message. */
export interface MessageType<T extends string, B> {
  /** Creates a message of this type. */
  (...fields: Arguments<B>): Outgoing;
  /** The name of the type. */
  readonly type: T;
  /** The shape of a message's fields. */
  readonly request: Shape<B>;
}

/** A type of request: a message that has a reply. */
export interface RequestType<T extends string, B, R> extends MessageType<T, B> {
  /** Creates a request of this type. */
  (...fields: Arguments<B>): OutgoingRequest<ReplyTo<T, R>>;
  /** The shape of the reply's fields. */
  readonly reply: Shape<R>;
}

/**
 * Declares a type of message, for its senders and its handlers. The compiler
 * checks the code of both, and the node checks each message that arrives.
 *
 * @param reply the fields of the reply, if the message is a request
 *
 * @example
 * ```ts
 * import { integer, message, type Node } from "glomers";
 *
 * const news = message("news", { total: integer }); // has no reply
 * const ask = message("ask", {}, { total: integer });
 *
 * export default function program(node: Node): void {
 *   let total = 0;
 *   node.on(news, (body) => void (total = body.total));
 *   node.on(ask, () => ({ type: "ask_ok", total }));
 * }
 * ```
 */
export function message<T extends string, B extends Fields>(
  type: T,
  body: B,
): MessageType<T, ObjectOf<B>>;
/** Declares a type of request. */
export function message<
  T extends string,
  B extends Fields,
  R extends Fields,
>(type: T, body: B, reply: R): RequestType<T, ObjectOf<B>, ObjectOf<R>>;
export function message(
  type: string,
  body: Fields = {},
  reply?: Fields,
): unknown {
  const request = object(body);
  if (reply === undefined) {
    const make = (fields?: object) => ({ body: { type, ...fields } });
    return Object.assign(make, { type, request });
  }
  const answer = object({ type: literal(`${type}_ok`), ...reply });
  const make = (fields?: object) => ({ body: { type, ...fields }, answer });
  return Object.assign(make, { type, request, reply: object(reply) });
}
