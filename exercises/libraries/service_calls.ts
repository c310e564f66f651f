/**
 * Describes the requests to a key-value service with the names that each
 * language's node library uses, which differ from the fields of the messages.
 * Also describes the calls that send messages between nodes.
 *
 * @module
 */
import { type Request } from "../exercise.ts";

/** The languages that have a node library. */
export type LanguageId = "typescript" | "python" | "go" | "rust";

/** The kinds of project. A project of the kind `other` has no node library. */
export type TemplateId = LanguageId | "other";

/** A call of the node library, and the sentences that explain it. */
export interface LibraryCall {
  readonly code: string;
  readonly description: string;
}

/** The names in a library's client of a key-value service. */
interface Library {
  /** The expression for the client of each service. */
  readonly clients: Readonly<Record<string, string>>;
  /** The method call that sends each type of request. */
  readonly methods: Readonly<Record<string, string>>;
  /** The names of the parameters of a compare-and-set. */
  readonly parameters: readonly [from: string, to: string, create: string];
  /** The names of the error codes 20 and 22. */
  readonly errors: readonly [missing: string, different: string];
}

const libraries: Readonly<Record<LanguageId, Library>> = {
  typescript: {
    clients: { "seq-kv": "await node.seqKv", "lin-kv": "await node.linKv" },
    methods: {
      read: "read(key)",
      write: "write(key, value)",
      cas: "cas(key, from, to, { create })",
    },
    parameters: ["from", "to", "create"],
    errors: ["ErrorCode.keyDoesNotExist", "ErrorCode.preconditionFailed"],
  },
  python: {
    clients: {
      "seq-kv": 'await KV(node, "seq-kv")',
      "lin-kv": 'await KV(node, "lin-kv")',
    },
    methods: {
      read: "read(key)",
      write: "write(key, value)",
      cas: "cas(key, old, new, create_if_not_exists)",
    },
    parameters: ["old", "new", "create_if_not_exists"],
    errors: ["ErrorCode.KEY_DOES_NOT_EXIST", "ErrorCode.PRECONDITION_FAILED"],
  },
  go: {
    clients: {
      "seq-kv": "maelstrom.NewSeqKV(node)",
      "lin-kv": "maelstrom.NewLinKV(node)",
    },
    methods: {
      read: "Read(ctx, key)",
      write: "Write(ctx, key, value)",
      cas: "CompareAndSwap(ctx, key, from, to, create)",
    },
    parameters: ["from", "to", "create"],
    errors: ["maelstrom.KeyDoesNotExist", "maelstrom.PreconditionFailed"],
  },
  rust: {
    clients: { "seq-kv": 'node.kv("seq-kv")', "lin-kv": 'node.kv("lin-kv")' },
    methods: {
      read: "read(key)?",
      write: "write(key, value)?",
      cas: "cas(key, from, to, create)?",
    },
    parameters: ["from", "to", "create"],
    errors: ["code::KEY_DOES_NOT_EXIST", "code::PRECONDITION_FAILED"],
  },
};

/**
 * Returns the library call that sends a request to the service that the
 * request's description names.
 *
 * @throws {Error} if the library has no such call
 */
export function libraryCall(
  { type, description }: Request,
  language: LanguageId,
): LibraryCall {
  const library = libraries[language];
  const [, client] = Object.entries(library.clients)
    .find(([service]) => description.includes(service)) ?? [];
  const method = library.methods[type];
  if (client === undefined || method === undefined) {
    throw new Error(`The ${language} library has no call for this ${type}.`);
  }
  return { code: `${client}.${method}`, description: describe(library)[type] };
}

/** Returns the description of the call for each type of request. */
function describe(library: Library): Readonly<Record<string, string>> {
  const [from, to, create] = library.parameters;
  const [missing, different] = library.errors;
  return {
    read: `Returns the key's value, or fails with \`${missing}\` (error 20) ` +
      "if the key does not exist.",
    write: "Stores `value`, which can be any JSON value.",
    cas: `Compare-and-set (\`cas\`) replaces the value \`${from}\` with ` +
      `\`${to}\`, or fails with \`${different}\` (error 22) if the key has ` +
      `another value. A missing key causes \`${missing}\`, unless ` +
      `\`${create}\` is true, in which case the key is set to \`${to}\`.`,
  };
}

/** The calls with which TypeScript nodes exchange messages. */
export const messagingCalls: readonly LibraryCall[] = [
  {
    code: 'const share = message("share", { values: array(integer) }, {})',
    description:
      "Declares a message type with its fields and those of its reply. " +
      "Import `message` and shapes such as `array`, `integer` and `json` " +
      "from the library.",
  },
  {
    code: 'node.on(share, ({ values }) => ({ type: "share_ok" }))',
    description: "Handles the message and returns the reply.",
  },
  {
    code: "node.send(peer, share({ values }))",
    description: "Sends the message without waiting for a reply. " +
      "`node.peers` lists the other nodes.",
  },
  {
    code: "await node.rpc(peer, share({ values }))",
    description: "Sends the message and returns the reply, or fails with " +
      "`ErrorCode.timeout` if none arrives.",
  },
];
