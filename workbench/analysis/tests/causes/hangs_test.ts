/** Tests that a hang comes before the missing data that it explains, and only then. */
import assert from "node:assert/strict";
import { message, type Program } from "@glomers/maelstrom";
import { diagnosed } from "@glomers/test-support/runs";

const note = message("note", {});
const never = (): Promise<never> => new Promise(() => {});

interface Flaws {
  /** The number of sends after which no request is answered. */
  readonly hangsAfter?: number;
  /** The number of the send whose message polls skip. */
  readonly loses?: number;
}

const kafka = ({ hangsAfter = Infinity, loses }: Flaws): Program => (node) => {
  const logs = new Map<string, [number, unknown][]>();
  const committed: Record<string, number> = {};
  let sends = 0;
  const answer = <T>(reply: T): T | Promise<never> =>
    sends > hangsAfter ? never() : reply;
  node.serve("kafka", {
    send({ key, msg }) {
      const offset = ++sends;
      const log = logs.getOrInsert(key, []);
      if (offset !== loses) log.push([offset, msg]);
      return answer({ type: "send_ok", offset });
    },
    poll({ offsets }) {
      const entries = Object.entries(offsets).map(([key, from]) => [
        key,
        (logs.get(key) ?? []).filter(([offset]) => offset >= from),
      ]);
      return answer({ type: "poll_ok", msgs: Object.fromEntries(entries) });
    },
    commit_offsets({ offsets }) {
      for (const [key, offset] of Object.entries(offsets)) {
        committed[key] = Math.max(committed[key] ?? 0, offset);
      }
      return answer({ type: "commit_offsets_ok" });
    },
    list_committed_offsets: () =>
      answer({ type: "list_committed_offsets_ok", offsets: committed }),
  });
};

const KAFKA = "-w kafka --node-count 1 --rate 50 --time-limit 4 --seed 1";

Deno.test("hangs: messages that a hung node keeps are blamed on the hang", async () => {
  const { text } = await diagnosed(kafka({ hangsAfter: 40 }), KAFKA);
  assert.match(text, /^n0 stopped answering at \d\.\d+ s\n/);
  assert.match(text, /n0 answered none of the \d+ requests/);
});

Deno.test("hangs: a node that loses a message is told so, even if it hangs later", async () => {
  for (const hangsAfter of [Infinity, 40]) {
    const { text } = await diagnosed(kafka({ loses: 2, hangsAfter }), KAFKA);
    assert.match(text.split("\n")[0], /^Message \d+ of key/);
  }
});

Deno.test("hangs: a lost value is blamed on a hang only if its node hung before it sent the value", async () => {
  const broadcast = (sendsFirst: boolean): Program => (node) => {
    const values: unknown[] = [];
    let isHung = false;
    node.on(note, () => {});
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => isHung ? never() : { type: "read_ok", messages: values },
      broadcast({ message }) {
        if (node.id !== "n0" || isHung) return never();
        values.push(message);
        if (sendsFirst) node.send("n1", note());
        isHung = true;
        return { type: "broadcast_ok" };
      },
    });
  };
  const flags = "-w broadcast --node-count 2 --time-limit 20 --seed 1";
  const [hung, lost] = [false, true].map((sendsFirst) => broadcast(sendsFirst));
  assert.match((await diagnosed(hung, flags)).text, /^n0 stopped answering/);
  assert.match(
    (await diagnosed(lost, flags)).text,
    /^The value 0 is missing from n1/,
  );
});

/** Returns a wait at a line of main.go. */
const waitAt = (node: string, line: number, isBackground = false) => ({
  node,
  isBackground,
  waitsFor: "a reply",
  frames: [{ file: "main.go", line }],
  count: 1,
});

const linesIn = (text: string): number[] =>
  [...text.matchAll(/main\.go:(\d+)/g)].map(([, line]) => Number(line));

Deno.test("hangs: a lost value comes with the waits of the node that hangs, and of no other", async () => {
  const broadcast = (hangs: boolean): Program => (node) => {
    const values: unknown[] = [];
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages: values }),
      broadcast: ({ message }) =>
        hangs && node.id === "n1" && values.length > 0
          ? never()
          : (values.push(message), { type: "broadcast_ok" }),
    });
  };
  const flags = "-w broadcast --node-count 2 --time-limit 8 --seed 1";
  const waits = [
    waitAt("n0", 1),
    waitAt("n0", 2, true),
    waitAt("n1", 3, true),
    waitAt("n1", 4),
  ];
  for (const [hangs, lines] of [[true, [4, 3]], [false, []]] as const) {
    const { text } = await diagnosed(broadcast(hangs), flags, undefined, waits);
    assert.match(text, /^\S+ never reached|^The value/);
    assert.deepEqual(linesIn(text), lines);
  }
});

Deno.test("hangs: the waits are a note if a wrong answer comes first", async () => {
  const echo: Program = (node) => {
    let count = 0;
    node.serve("echo", {
      echo: () => ++count > 2 ? never() : { type: "echo_ok", echo: "wrong" },
    });
  };
  const flags = "-w echo --node-count 1 --time-limit 12 --seed 1";
  const { text, run } = await diagnosed(echo, flags, undefined, [
    waitAt("n0", 1),
  ]);
  assert.deepEqual([linesIn(text), linesIn(run.notes.join())], [[], [1]]);
});
