/**
 * Adapters for the legacy API of the first release, which is still supported.
 * In that API, a message is a plain object, a handler is registered by type
 * name, and the key-value methods take options without a shape.
 *
 * @module
 */
import { UsageError } from "./command_line.ts";
import {
  type Body,
  type MessageType,
  type Outgoing,
  type OutgoingRequest,
} from "../protocol/messages.ts";
import { type Shape } from "../protocol/shapes.ts";

const anyReply: Shape<Body> = {
  expected: "any",
  test: (value): value is Body => value !== undefined,
};

/** Normalizes a message, which may be a bare body in the legacy API. */
export function outgoing(message: Outgoing | Body): Outgoing {
  return isBody(message) ? { body: message } : message;
}

/**
 * Normalizes a request, which may be a bare body in the legacy API. If the
 * request declares no shape for its reply, any reply is accepted.
 */
export function outgoingRequest(
  request: OutgoingRequest<Body> | Body,
): OutgoingRequest<Body> {
  if (isBody(request)) return { body: request, answer: anyReply };
  return request.answer ? request : { ...request, answer: anyReply };
}

function isBody(message: Outgoing | Body): message is Body {
  const fields: Partial<Record<"type" | "body", unknown>> = message ?? {};
  if (typeof fields.type === "string") return true;
  if (typeof fields.body === "object") return false;
  throw new TypeError(
    'expected a message created by calling a type from message("hello", {}), ' +
      'or an object with a type, such as {type: "hello"}',
  );
}

/** Returns the type name and the shape that were passed to `node.on`. */
export function resolveMessageType(
  type: MessageType<string, unknown> | string,
  shape: unknown,
): Pick<MessageType<string, unknown>, "type" | "request"> {
  if (typeof type === "function") return type;
  if (typeof type === "string" && isShape(shape)) {
    return { type, request: shape };
  }
  throw new UsageError(
    "node.on requires a message type, such as " +
      `message("hello", {}), not ${JSON.stringify(type)}`,
  );
}

/**
 * Separates the shape from the options. Legacy calls pass the options in place
 * of the shape.
 */
export function shapeAndOptions<O extends object>(
  shape: Shape<unknown> | O | undefined,
  options: O | undefined,
): [shape: Shape<unknown> | undefined, options: O | undefined] {
  return shape === undefined || isShape(shape)
    ? [shape, options]
    : [undefined, shape];
}

function isShape(value: unknown): value is Shape<unknown> {
  return typeof value === "object" && value !== null && "test" in value &&
    typeof value.test === "function";
}
