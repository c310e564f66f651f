/**
 * The `setup` and `teardown` requests of a node that forwards its clients'
 * requests to an external server.
 *
 * @module
 */
import { ErrorCode, messageOf, RpcError } from "../protocol/errors.ts";
import {
  message,
  type ReplyTo,
  type RequestType,
} from "../protocol/messages.ts";
import { type Empty } from "../protocol/workloads.ts";

const HOOKS = ["setup", "teardown"] as const;
type Hook = typeof HOOKS[number];

/** The request that runs a hook, and its handler. */
type HookHandler = [
  RequestType<Hook, Empty, Empty>,
  () => Promise<ReplyTo<Hook, Empty>>,
];

/** The state behind `node.external`. */
export class ExternalServer {
  #isDeclared = false;

  /** The field of `init_ok` that makes glomers send the two requests. */
  get announcement(): { external?: true } {
    return this.#isDeclared ? { external: true } : {};
  }

  /** Checks whether requests of this type run a hook. */
  isHook(type: string): boolean {
    return this.#isDeclared && HOOKS.some((hook) => hook === type);
  }

  /** Declares the server, and returns the handlers to register. */
  declare(hooks: Record<Hook, () => unknown>): HookHandler[] {
    this.#isDeclared = true;
    return HOOKS.map((type) => [message(type, {}, {}), async () => {
      try {
        await hooks[type]();
      } catch (error) {
        // A failure to connect has one error for each address of the host.
        const all = error instanceof AggregateError ? error.errors : [error];
        throw new RpcError(ErrorCode.crash, all.map(messageOf).join("; "));
      }
      return { type: `${type}_ok` };
    }]);
  }
}
