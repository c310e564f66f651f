/**
 * Follows the handlers of one node through their `await`s, in the replay of a
 * failed run. Timers and background loops belong to no request, and are left out.
 *
 * @module
 */
import { type Body, type Node } from "@glomers/maelstrom";
import { type SourceLocation } from "@glomers/checkers/findings";
import { isClient } from "@glomers/checkers/history";
import { type NodeEvents, type Wait } from "../node_host.ts";
import { type AwaitSite, type Registrations } from "./loader/loaded_program.ts";
import { HandlerLocations } from "./variables/handler_locations.ts";

/** One call of an async function. */
interface Call {
  /** The `await` at which the call is suspended, if it is. */
  site?: AwaitSite;
  /** The calls that the awaited expression has started. */
  inner?: readonly Call[];
}

/** The evaluation of an awaited expression, or the start of a handler. */
interface Evaluation {
  readonly outer: Evaluation | undefined;
  readonly calls: Call[];
}

interface OpenRequest extends Evaluation {
  /** The line of the handler, if the request is from a client. */
  readonly handler: SourceLocation | undefined;
}

/** Returns the suspended `await`s, innermost first. */
function stackOf(calls: readonly Call[] = []): AwaitSite[] {
  const { site, inner } = calls.findLast(({ site }) => site) ?? {};
  return site === undefined ? [] : [...stackOf(inner), site];
}

export class AwaitRecorder {
  readonly #locations: HandlerLocations;
  /** The unanswered requests, by sender and message ID. */
  readonly #requests = new Map<string, OpenRequest>();
  #current: Evaluation | undefined;

  constructor(
    files: ReadonlyMap<string, Registrations>,
    mapPaths: (trace: string) => string,
  ) {
    this.#locations = new HandlerLocations(files, mapPaths);
  }

  /** Begins to follow a new incarnation. */
  observe(node: Node): void {
    this.#requests.clear();
    this.#locations.observe(node);
  }

  /** Returns events that also show this recorder the node's replies. */
  watch(events: NodeEvents): NodeEvents {
    const sent: NodeEvents["sent"] = (src, dest, body, text = "{}") => {
      const { in_reply_to }: Body = body ?? JSON.parse(text);
      this.#requests.delete(`${dest} ${in_reply_to}`);
      events.sent(src, dest, body, text);
    };
    return { ...events, sent, sentCopy: undefined };
  }

  /** Runs the synchronous part of the handling of a message. */
  around(src: string, body: Body, receive: () => void): void {
    const evaluation = this.#current = { outer: undefined, calls: [] };
    if (body.msg_id !== undefined && body.in_reply_to === undefined) {
      const handler = isClient(src) ? this.#locations.take(body) : undefined;
      this.#requests.set(`${src} ${body.msg_id}`, { ...evaluation, handler });
    }
    receive();
    this.#current = undefined;
  }

  /** Called by the program before it evaluates an awaited expression. */
  begin(): Evaluation {
    return this.#current = { outer: this.#current, calls: [] };
  }

  /** Called by the program with the value that it is about to await. */
  awaits(call: Call, site: AwaitSite, of: Evaluation, value: unknown): unknown {
    this.#current = of.outer;
    this.#current?.calls.push(call);
    if (value instanceof Promise) {
      Object.assign(call, { site, inner: of.calls });
      const resume = (): void => call.site = call.inner = undefined;
      value.then(resume, resume);
    }
    return value;
  }

  get waits(): Wait[] {
    return [...this.#requests.values()].flatMap(
      ({ calls, handler }): Wait[] => {
        // The handler itself is the last call that reaches an `await`.
        const stack = stackOf(calls.slice(-1));
        if (stack.length === 0) return handler ? [{ frames: [handler] }] : [];
        const frames = stack.map(({ location }) => location);
        return [{ waitsFor: stack[0].waitsFor, frames }];
      },
    );
  }
}
