/**
 * Passes a node's outgoing messages to its runtime.
 *
 * @module
 */
import { stringify } from "../protocol/json.ts";
import { type Body } from "../protocol/messages.ts";
import { type Runtime } from "./runtime.ts";

/** Sends bodies as JSON text, or as copies if the runtime is a simulator. */
export class Outbox {
  /** The types of message in which a `Set` or `Map` has been reported. */
  readonly #reported = new Set<string>();

  constructor(private readonly runtime: Runtime) {}

  /**
   * Sends the current content of a body. Later changes to the body do not
   * affect the message.
   *
   * @param beforeSending runs once the message is known to be valid
   *
   * @throws {TypeError} if `dest` is not a string or the body has no JSON form
   */
  send(
    src: string,
    dest: string,
    body: Body,
    beforeSending?: () => void,
  ): void {
    checkDestination(dest, body);
    const { runtime } = this;
    const payload = runtime.direct?.copy(body) ?? stringify(body);
    if (typeof payload === "string" && payload.includes("{}")) {
      this.#reportCollection(src, body);
    }
    beforeSending?.();
    if (typeof payload === "object") runtime.direct!.send(src, dest, payload);
    else runtime.send(src, dest, payload);
  }

  /** Logs a `Set` or `Map` in a body, once for each type of message. */
  #reportCollection(src: string, body: Body): void {
    if (this.#reported.has(body.type)) return;
    for (const [field, value] of Object.entries(body)) {
      const kind = collectionIn(value);
      if (kind === undefined) continue;
      this.#reported.add(body.type);
      return this.runtime.log(
        `${src}: sent an incomplete ${body.type}: The ${kind} in the field ` +
          `\`${field}\` became {}, because JSON has no ${kind}. ` +
          `Convert it to ${CONVERSIONS[kind]}.`,
      );
    }
  }
}

const CONVERSIONS = {
  Set: "an array with `[...set]`",
  Map: "an object with `Object.fromEntries(map)`",
};

/** Finds a collection that JSON misrepresents as `{}`, at any depth. */
function collectionIn(value: unknown): "Set" | "Map" | undefined {
  if (typeof value !== "object" || value === null || "toJSON" in value) {
    return undefined;
  }
  if (value instanceof Set) return "Set";
  if (value instanceof Map && value.size > 0) return "Map";
  return Object.values(value).map(collectionIn).find((kind) =>
    kind !== undefined
  );
}

function checkDestination(dest: unknown, { type }: Body): void {
  if (typeof dest === "string") return;
  throw new TypeError(
    `cannot send ${type} to ${dest}, which is not a node ID. node.ids and ` +
      "node.peers are empty before init, and node.peers is always empty in a " +
      "single-node cluster",
  );
}
