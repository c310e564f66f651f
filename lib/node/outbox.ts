/**
 * Passes a node's outgoing messages to its runtime.
 *
 * @module
 */
import { stringify } from "../protocol/json.ts";
import { type Body } from "../protocol/messages.ts";
import { plainCopy } from "../protocol/plain_copy.ts";
import { type Runtime } from "./runtime.ts";

/** Sends bodies as JSON text, or as copies if the runtime is a simulator. */
export class Outbox {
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
    const payload = (runtime.sendCopy && plainCopy(body)) ?? stringify(body);
    beforeSending?.();
    if (typeof payload === "object") runtime.sendCopy!(src, dest, payload);
    else runtime.send(src, dest, payload);
  }
}

function checkDestination(dest: unknown, { type }: Body): void {
  if (typeof dest === "string") return;
  throw new TypeError(
    `cannot send ${type} to ${dest}, which is not a node ID. node.ids and ` +
      "node.peers are empty before init, and node.peers is always empty in a " +
      "single-node cluster",
  );
}
