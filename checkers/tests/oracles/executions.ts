/**
 * Simulates clients that share a register, a set, a queue or a stack, and that
 * never write the same value twice.
 *
 * @module
 */
import { type Op } from "../../history/history.ts";
import { type Random } from "@glomers/common/random";

export type ObjectName =
  | "cas-register"
  | "linearizable-set"
  | "fifo-queue"
  | "stack";

export interface Workload {
  readonly operations: number;
  readonly clients: number;
  /** The probability that an operation is indeterminate. */
  readonly indeterminate: number;
  /**
   * Decides whether the object misbehaves in the operation with this number.
   */
  readonly isFaulty: (operation: number) => boolean;
}

type Request = Pick<Op, "f" | "value">;
type Completion = Pick<Op, "type" | "value" | "error">;

interface SharedObject {
  /** Returns a request, which may use `fresh` as a new value. */
  request(fresh: number): Request;
  apply(request: Request, isFaulty: boolean): Completion;
}

const PRECONDITION_FAILED = 22;

/** Returns a history, which is linearizable if no operation is faulty. */
export function execute(
  name: ObjectName,
  { operations, clients, indeterminate, isFaulty }: Workload,
  random: Random,
): Op[] {
  const object = OBJECTS[name](random);
  const history: Op[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  const running = new Map<
    number,
    { readonly number: number; readonly request: Request; outcome?: Completion }
  >();
  const record = (client: number, event: Request & Completion): void => {
    const index = history.length;
    history.push({ index, time: index, process: processes[client], ...event });
  };
  let invoked = 0;
  while (invoked < operations || running.size > 0) {
    const client = random.integer(clients);
    const call = running.get(client);
    if (call === undefined) {
      if (invoked === operations) continue;
      invoked++;
      const request = object.request(invoked);
      running.set(client, { number: invoked, request });
      record(client, { type: "invoke", ...request });
    } else if (random.chance(indeterminate / 2)) {
      // The client gives up, either before or after the operation takes effect.
      running.delete(client);
      record(client, { type: "info", ...call.request });
      processes[client] += clients;
    } else if (call.outcome === undefined) {
      call.outcome = object.apply(call.request, isFaulty(call.number));
    } else {
      running.delete(client);
      record(client, { f: call.request.f, ...call.outcome });
    }
  }
  return history;
}

const OBJECTS: Record<ObjectName, (random: Random) => SharedObject> = {
  "cas-register": register,
  "linearizable-set": growingSet,
  "fifo-queue": (random) => sequence(random, "enqueue", "dequeue"),
  "stack": (random) => sequence(random, "push", "pop"),
};

/** Returns a register whose fault is to use one of its earlier values. */
function register(random: Random): SharedObject {
  const values: unknown[] = [null];
  const functions = random.pick([
    ["read", "write"],
    ["read", "write", "cas"],
    ["read", "cas", "cas"],
  ]);
  const isRefusalExplained = random.chance(0.5);
  return {
    request(fresh) {
      const f = random.pick(functions);
      if (f === "cas") return { f, value: [values.at(-1), fresh] };
      return { f, value: f === "write" ? fresh : null };
    },
    apply({ f, value }, isFaulty) {
      const seen = isFaulty ? random.pick(values) : values.at(-1);
      if (f === "read") return { type: "ok", value: seen };
      const [from, to] = Array.isArray(value) ? value : [seen, value];
      if (from !== seen) {
        const error = isRefusalExplained ? [PRECONDITION_FAILED] : "conflict";
        return { type: "fail", value, error };
      }
      values.push(to);
      return { type: "ok", value };
    },
  };
}

/** Returns a set whose fault is to omit or invent an element in a read. */
function growingSet(random: Random): SharedObject {
  const elements = new Set<unknown>();
  return {
    request(fresh) {
      if (random.chance(0.5)) return { f: "read", value: null };
      // The set's monitor also supports elements that are added again.
      const value = random.chance(0.2) ? random.integer(fresh) : fresh;
      return { f: "add", value };
    },
    apply({ f, value }, isFaulty) {
      if (f === "add") {
        elements.add(value);
        return { type: "ok", value };
      }
      const wrong = new Set(
        isFaulty ? [random.integer(2 * elements.size + 1)] : [],
      );
      return { type: "ok", value: [...elements.symmetricDifference(wrong)] };
    },
  };
}

/**
 * Returns a queue or stack whose faults are to remove the wrong element, to
 * keep the element that it returns, and to return nothing.
 */
function sequence(random: Random, put: string, take: string): SharedObject {
  const elements: unknown[] = [];
  const putShare = random.pick([0.45, 0.5, 0.6]);
  return {
    request: (fresh) =>
      random.chance(putShare)
        ? { f: put, value: fresh }
        : { f: take, value: null },
    apply({ f, value }, isFaulty) {
      if (f === put) {
        elements.push(value);
        return { type: "ok", value };
      }
      const next = take === "pop" ? elements.length - 1 : 0;
      const position = isFaulty ? random.integer(elements.length + 1) : next;
      const element = elements[position] ?? null;
      if (!isFaulty || random.chance(0.9)) elements.splice(position, 1);
      return { type: "ok", value: element };
    },
  };
}
