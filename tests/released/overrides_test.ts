/**
 * Checks that `Node` and `KV` use an overridden member wherever a release did.
 * The same steps run on both libraries, with every public member replaced.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { type Body, message, Node } from "@glomers/maelstrom";
import { folderWith } from "@glomers/test-support/system";
import { Clock } from "../support/clock.ts";
import { needs } from "@glomers/test-support";

type Step = (node: Node) => unknown;

const nothing = (): void => {};
const request = (type: string, fields: object = {}): Step => (node) =>
  node.receive({ src: "c1", dest: "n0", body: { type, msg_id: 1, ...fields } });
const init = request("init", { node_id: "n0", node_ids: ["n0", "n1"] });
const echo = request("echo", { echo: 1 });

function program(node: Node): void {
  node.option("size", { default: 1 });
  node.choice("color", ["red"], "red");
  node.flag("quiet");
  node.disk();
  node.onInit(nothing);
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  node.on(message("bug", {}), () => Promise.reject(new Error("bug")));
}

const STEPS: Record<string, Step> = {
  start: (node) => node.start(program),
  external: (node) => node.external({ setup: nothing, teardown: nothing }),
  "early request": echo,
  init,
  "second init": init,
  "sync handler": echo,
  "async handler": request("setup"),
  "failing handler": request("bug"),
  "ignored message": request("unknown", { msg_id: undefined }),
  "expired hold": (node) => [node.holdRequests(node.sleep(6000)), echo(node)],
  getters: (node) => [node.incarnation, node.ids, node.peers, node.args],
  send: (node) => node.send("n1", { type: "hint" }),
  rpc: (node) => assert.rejects(node.rpc("n1", { type: "ping" })),
  retry: (node) => node.retry("service", { type: "ping" }),
  timestamp: (node) => node.timestamp(),
  update: (node) => node.linKv.update("key", () => 2, 0),
  write: (node) => node.linKv.write("key", 1, { retry: true }),
  usualDelay: (node) => node.linKv.usualDelay,
  "request after calls": echo,
  pick: (node) => node.pick([1, 2]),
  sleep: (node) => node.sleep(1),
  "failing task": (node) => node.after(1, assert.fail),
  every: (node) => node.every(100, nothing).cancel(),
  inTime: (node) => node.inTime(Promise.resolve()),
  log: (node) => node.log("text"),
  reveal: (node) => node.reveal("log", {}),
  assert: (node) => assert.throws(() => node.assert(false)),
  settled: (node) => node.settled(),
};

/** Overrides all inherited methods and getters, and returns their names. */
function observe(target: object, onUse: (name: string) => void): string[] {
  const base: object = Object.getPrototypeOf(target);
  const names = [base, Object.getPrototypeOf(base)]
    .flatMap(Object.getOwnPropertyNames)
    .filter((name) => !(name in Object.prototype) && name !== "parts");
  for (const name of names) {
    Object.defineProperty(target, name, {
      get(): unknown {
        onUse(name);
        return Reflect.get(base, name, target);
      },
    });
  }
  return names;
}

/** Runs all steps, and returns facts such as "every uses after". */
async function usesIn(NodeClass: typeof Node): Promise<Set<string>> {
  const clock = new Clock();
  /** The error code of the first reply to each type of request. */
  const refusals = new Map([["ping", 11], ["ts", 11], ["cas", 22]]);
  const node: Node = new NodeClass({
    args: [],
    now: () => clock.now,
    random: () => 0.5,
    setTimer: (callback, ms) => clock.setTimer(callback, ms),
    log: nothing,
    warn: nothing,
    send(src, dest, text) {
      if (dest === "c1" || dest === "n1") return;
      const { type, msg_id }: Body = JSON.parse(text);
      const code = refusals.get(type);
      const reply = refusals.delete(type)
        ? { type: "error", code }
        : { type: `${type}_ok`, value: 1, ts: 1 };
      const body = { ...reply, in_reply_to: msg_id };
      clock.setTimer(() => node.receive({ src: dest, dest: src, body }), 1);
    },
  });
  const used: string[] = [];
  const untested = new Set(
    [node, node.linKv].flatMap((target) =>
      observe(target, (name) => used.push(name))
    ),
  );
  const uses = new Set<string>();
  for (const [title, step] of Object.entries(STEPS)) {
    await Promise.all([step(node), clock.advance(10_000)]);
    for (const name of used.splice(0)) {
      uses.add(`${title} uses ${name}`);
      untested.delete(name);
    }
  }
  assert.deepEqual([...untested], [], "Every member needs a step.");
  return uses;
}

for (
  const [commit, exceptions] of Object.entries({
    f77e98e1: [],
    // A node that `init` lists is a peer, whatever `ids` returns.
    abb4aac6: ["rpc uses ids"],
  })
) {
  Deno.test(
    `released: overridden members are used wherever ${commit} used them`,
    needs("slow"),
    async () => {
      using folder = folderWith({});
      const archive = `${folder.path}/lib.tar`;
      execFileSync("git", ["archive", "-o", archive, commit, "lib"], {
        cwd: `${import.meta.dirname}/../..`,
      });
      execFileSync("tar", ["xf", archive], { cwd: folder.path });
      const released = await import(`file://${folder.path}/lib/maelstrom.ts`);
      const before = await usesIn(released.Node);
      assert.deepEqual([...before.difference(await usesIn(Node))], exceptions);
    },
  );
}
