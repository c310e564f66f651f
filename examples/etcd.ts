#!/usr/bin/env -S deno run --quiet --no-config --allow-net --allow-env
/**
 * Forwards `lin-kv` requests to etcd's HTTP API. GLOMERS_ETCD_URLS lists the
 * members, separated by commas: n0 uses the first, n1 the second, and so on.
 * The argument is the kind of reads. See docs/live_databases.md.
 */
import { ErrorCode, RpcError, run } from "../lib/maelstrom.ts";

const READS = ["linearizable", "serializable"];
/** The timeout of a request, in ms. Clients wait for one second. */
const REQUEST_TIMEOUT = 800;
const SETUP_TIMEOUT = 8000;

const members = (Deno.env.get("GLOMERS_ETCD_URLS") ?? "").split(",");
/** The run's own keys begin with this name and a slash. */
const name = `glomers_${Deno.env.get("GLOMERS_RUN_ID")}`;
/** The range of those keys. `0` is the character after the slash. */
const allKeys = { key: btoa(`${name}/`), range_end: btoa(`${name}0`) };

const encodeKey = (key: unknown): string => btoa(`${name}/${key}`);
const encode = (value: unknown): string => btoa(JSON.stringify(value));
const noSuchKey = (): RpcError =>
  new RpcError(ErrorCode.keyDoesNotExist, "no such key");

/** The fields of etcd's replies that this node uses. */
interface Reply {
  kvs?: { value: string }[];
  succeeded?: boolean;
  responses?: { response_range: Reply }[];
}

await run((node) => {
  const reads = node.args.join(" ");

  async function post(
    method: string,
    request: object,
    timeout = REQUEST_TIMEOUT,
  ): Promise<Reply> {
    const url = URL.parse(members[node.ids.indexOf(node.id) % members.length]);
    if (!url?.host || url.password) {
      throw new Error("Set GLOMERS_ETCD_URLS to http://HOST:PORT,...");
    }
    try {
      const response = await fetch(`${url.origin}/v3/kv/${method}`, {
        method: "POST",
        body: JSON.stringify(request),
        signal: AbortSignal.timeout(timeout),
      });
      if (!response.ok) throw new Error(await response.text());
      return await response.json();
    } catch (error) {
      // The request may still take effect, so the error is indeterminate.
      const reason = (error as Error).cause ?? error;
      throw new RpcError(ErrorCode.crash, `${url.host}: ${reason}`);
    }
  }

  node.external({
    async setup() {
      if (!READS.includes(reads)) {
        throw new Error(`After --, pass one of ${READS.join(", ")}`);
      }
      await post("range", allKeys, SETUP_TIMEOUT); // Is the member reachable?
    },
    async teardown() {
      await post("deleterange", allKeys, SETUP_TIMEOUT);
    },
  });
  node.serve("lin-kv", {
    async read({ key }) {
      const { kvs } = await post("range", {
        key: encodeKey(key),
        serializable: reads === "serializable",
      });
      if (kvs === undefined) throw noSuchKey();
      return { type: "read_ok", value: JSON.parse(atob(kvs[0].value)) };
    },
    async write({ key, value }) {
      await post("put", { key: encodeKey(key), value: encode(value) });
      return { type: "write_ok" };
    },
    async cas(request) {
      const key = encodeKey(request.key);
      const { succeeded, responses } = await post("txn", {
        compare: [{ key, target: "VALUE", value: encode(request.from) }],
        success: [{ request_put: { key, value: encode(request.to) } }],
        failure: [{ request_range: { key } }],
      });
      if (succeeded) return { type: "cas_ok" };
      if (responses?.[0].response_range.kvs === undefined) throw noSuchKey();
      throw new RpcError(ErrorCode.preconditionFailed, "the value differs");
    },
  });
});
