/**
 * What nodes asked of the key-value stores, and were answered.
 *
 * @module
 */
import { ARRIVED, type Messages } from "../run/document.ts";

/** A request to a store, and what it did. */
export interface StoreRequest {
  /** `seq-kv`, `lin-kv` or `lww-kv`. */
  readonly store: string;
  readonly node: string;
  readonly type: "read" | "write" | "cas";
  /** As JSON. */
  readonly key: string;
  /** What a `cas` wanted to find. */
  readonly from?: unknown;
  /** What was read, or is to be there afterwards. */
  readonly value: unknown;
  /** When the store did it. */
  readonly at: number;
  /** Position of the message that asked for this first; others may follow. */
  readonly asked: number;
  /** Whether the node got the answer. */
  readonly isHeard: boolean;
}

const STORES: readonly string[] = ["seq-kv", "lin-kv", "lww-kv"];

/** All that succeeded, in the order in which the stores did them. */
export function storeRequests(messages: Messages): readonly StoreRequest[] {
  const { count, names, types, from, to, type, bodies, sent, fate } = messages;
  const open = new Map<
    string,
    { readonly asked: number; readonly body: Body }
  >();
  const first = new Map<string, number>();
  const done: StoreRequest[] = [];
  for (let i = 0; i < count; i++) {
    const [sender, receiver] = [names[from[i]], names[to[i]]];
    if (STORES.includes(receiver)) {
      const body = parseBody(bodies[i]);
      const { msg_id: id, ...wanted } = body;
      const what = `${sender} ${receiver} ${JSON.stringify(wanted)}`;
      const asked = first.getOrInsert(what, i);
      open.set(`${sender} ${receiver} ${id}`, { asked, body });
      continue;
    }
    if (!STORES.includes(sender)) continue;
    const kind = kinds.get(types[type[i]]);
    if (kind === undefined) continue;
    const answer = parseBody(bodies[i]);
    const request = open.get(`${receiver} ${sender} ${answer.in_reply_to}`);
    if (request === undefined) continue;
    const { body } = request;
    done.push({
      store: sender,
      node: receiver,
      type: kind,
      key: JSON.stringify(body.key),
      ...kind === "cas" && { from: body.from },
      value: kind === "read"
        ? answer.value
        : kind === "cas"
        ? body.to
        : body.value,
      at: sent[i],
      asked: request.asked,
      isHeard: fate[i] === ARRIVED,
    });
  }
  return done;
}

const kinds: ReadonlyMap<string, StoreRequest["type"]> = new Map([
  ["read_ok", "read"],
  ["write_ok", "write"],
  ["cas_ok", "cas"],
]);

type Body = Readonly<Record<string, unknown>>;

/** A body; one that was too long to be kept whole says nothing. */
export function parseBody(text: string): Body {
  if (!text.endsWith("}")) return {};
  const body: unknown = JSON.parse(text);
  return typeof body === "object" && body !== null ? { ...body } : {};
}
