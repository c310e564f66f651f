/**
 * Checks that the compiler reports a beginner's typical mistakes briefly and on
 * the right line, and that it accepts harmless code.
 */
import assert from "node:assert/strict";
import { needs } from "@glomers/test-support";

/** The size of a message, without the source excerpt that follows it. */
interface Size {
  readonly lines: number;
  readonly characters: number;
}

const SHORT: Size = { lines: 3, characters: 550 };

interface Example {
  readonly name: string;
  /** Statements of a program, in which `// here` marks the line of an error. */
  readonly code: string;
  /** Text that the error must contain. Without it, the code must compile. */
  readonly mentions?: string;
  /** The limit for an error that cannot be {@linkcode SHORT}. */
  readonly limit?: Size;
}

const examples: readonly Example[] = [{
  name: "a readonly array in a reply",
  code: `node.on(ask, () => ({ type: "ask_ok", values: frozen }));`,
}, {
  name: "a readonly array in a message",
  code: `node.send("n1", gossip({ values: frozen }));`,
}, {
  name: "readonly tuples in a workload's reply",
  code: `node.serve("txn-rw-register", {
    txn: ({ txn }) => ({
      type: "txn_ok",
      txn: txn.map(([, key]) => ["r", key, null] as const),
    }),
  });`,
}, {
  name: "a hook or a task that returns a value",
  code: `node.onInit(() => node.every(100, () => node.rpc("n1", ask())));
  node.after(100, () => seen.add(1));`,
}, {
  name: "a set instead of an array",
  code: `node.on(ask, () => ({
    type: "ask_ok",
    values: seen, // here
  }));`,
  mentions: "Set<number>",
}, {
  name: "a reply type without _ok",
  code: `node.on(ask, () => ({
    type: "ask", // here
    values: [],
  }));`,
  mentions: '"ask_ok"',
}, {
  name: "a missing field in a reply",
  code: `node.on(ask, () => { // here
    return { type: "ask_ok" };
  });`,
  mentions: "'values' is missing",
}, {
  name: "a forgotten await",
  code: `node.serve("g-counter", {
    add: () => ({ type: "add_ok" }),
    async read() { // here
      return { type: "read_ok", value: node.seqKv.read("sum", integer) };
    },
  });`,
  mentions: "Promise<number>",
  // The compiler prints a line for each layer of an async function's type.
  limit: { lines: 7, characters: 1100 },
}, {
  name: "a reply to a message that declares none",
  code: `node.on(gossip, () => ({ type: "gossip_ok" })); // here`,
  mentions: "void",
}, {
  name: "an RPC with a message that declares no reply",
  code: `node.rpc("n1", gossip({ values: [] })); // here`,
  mentions: "OutgoingRequest",
}, {
  name: "a list of destinations",
  code: `node.send(node.peers, gossip({ values: [] })); // here`,
  mentions: "'string'",
}, {
  name: "a message type that is not called",
  code: `node.retry("n1", ask); // here`,
  mentions: "OutgoingRequest",
}, {
  name: "a name instead of a message type",
  code: `node.on("gossip", () => {}); // here`,
  mentions: "MessageType",
}, {
  name: "a misspelled field of a request",
  code: `node.on(gossip, (body) => {
    seen.add(body.value); // here
  });`,
  mentions: "'values'",
}, {
  name: "a number as a key",
  code: `node.linKv.read(1, integer); // here`,
  mentions: "'string'",
  // The compiler repeats the error for each of three overloads.
  limit: { lines: 7, characters: 650 },
}];

function programOf({ code }: Example): string {
  return `import { array, integer, message, type Node }
    from "${import.meta.resolve("../../../lib/maelstrom.ts")}";
  const gossip = message("gossip", { values: array(integer) });
  const ask = message("ask", {}, { values: array(integer) });
  const frozen: readonly number[] = [];
  const seen = new Set<number>();
  export default function program(node: Node): void {
    ${code}
  }`;
}

interface Diagnostic {
  readonly example: Example;
  readonly message: string;
  readonly sourceLine: string;
}

/** An error in the output. Notes on an error are indented, and do not match. */
const DIAGNOSTIC =
  /\[ERROR\]: (\S[^]*?)\n(.*)\n *[~^]+\n +at .*example_(\d+)\.ts:/g;

/** Runs `deno check` once on all examples. */
function checkExamples(): Diagnostic[] {
  const folder = Deno.makeTempDirSync();
  try {
    const files = examples.map((example, index) => {
      const file = `${folder}/example_${index}.ts`;
      Deno.writeTextFileSync(file, programOf(example));
      return file;
    });
    const { stderr } = new Deno.Command(Deno.execPath(), {
      args: ["check", "--quiet", "--no-config", ...files],
      env: { NO_COLOR: "1" },
    }).outputSync();
    const output = new TextDecoder().decode(stderr);
    const matches = [...output.matchAll(DIAGNOSTIC)];
    assert.equal(
      matches.length,
      output.match(/\[ERROR\]: \S/g)?.length,
      output,
    );
    return matches.map(([, message, sourceLine, index]) => ({
      example: examples[Number(index)],
      message,
      sourceLine,
    }));
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

Deno.test(
  "type errors are short and on the right line",
  needs("slow"),
  async (t) => {
    const diagnostics = checkExamples();
    for (const example of examples) {
      await t.step(example.name, () => {
        const errors = diagnostics.filter((error) => error.example === example);
        if (example.mentions === undefined) return assert.deepEqual(errors, []);
        assert.equal(errors.length, 1);
        const [{ message, sourceLine }] = errors;
        const { limit = SHORT } = example;
        assert.match(sourceLine, /\/\/ here$/);
        assert.ok(message.includes(example.mentions), message);
        assert.ok(message.split("\n").length <= limit.lines, message);
        assert.ok(message.length <= limit.characters, message);
      });
    }
  },
);
