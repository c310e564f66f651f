/**
 * Simulates concurrent clients of a linearizable object and records their
 * history.
 *
 * @module
 */
import { type Op } from "@glomers/checkers/history";
import { type Random } from "@glomers/cluster";

/** The outcome of a request that has reached the object. */
export interface Completion {
  readonly type: "ok" | "fail";
  readonly value: unknown;
}

/** A request that a client is about to send. */
export interface Request {
  readonly f: string;
  readonly value: unknown;
  /** Whether the request never times out. */
  readonly isReliable?: boolean;
  /** Applies the request to the object atomically. */
  apply(): Completion;
}

/** A simulated object, as a function that creates a client's next request. */
export type Requests = (client: number) => Request;

/** The size and concurrency of a history. */
export interface Load {
  readonly operations: number;
  readonly clients: number;
  /**
   * The fraction of operations that time out. Half of them take effect.
   *
   * @default 0
   */
  readonly indeterminate?: number;
}

interface Client {
  process: number;
  request?: Request;
  outcome?: Completion;
}

/** The maximum time between two events, in ns. */
const MAX_GAP = 200_000;

/**
 * Generates a linearizable history. In each step, a random client invokes a
 * request, has its request applied, or receives the reply.
 */
export function* runClients(
  nextRequest: Requests,
  { operations, clients: clientCount, indeterminate = 0 }: Load,
  random: Random,
): Generator<Op> {
  const clients = Array.from(
    { length: clientCount },
    (_, process): Client => ({ process }),
  );
  let index = 0;
  let time = 0;
  const event = (
    type: Op["type"],
    process: number,
    f: string,
    value: unknown,
  ): Op => {
    time += 1 + random.integer(MAX_GAP);
    return { index: index++, time, type, process, f, value };
  };
  let invoked = 0;
  let completed = 0;
  while (completed < operations) {
    const id = random.integer(clientCount);
    const client = clients[id];
    const { process, request, outcome } = client;
    if (request === undefined) {
      if (invoked === operations) continue;
      invoked++;
      client.request = nextRequest(id);
      yield event("invoke", process, client.request.f, client.request.value);
    } else if (outcome !== undefined) {
      completed++;
      clients[id] = { process };
      yield event(outcome.type, process, request.f, outcome.value);
    } else if (!request.isReliable && random.chance(indeterminate)) {
      if (random.chance(0.5)) request.apply();
      completed++;
      clients[id] = { process: process + clientCount };
      yield event("info", process, request.f, request.value);
    } else {
      client.outcome = request.apply();
    }
  }
}
