import assert from "node:assert/strict";
import {
  array,
  json,
  message,
  type Node,
  type Program,
} from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { Random } from "@glomers/common/random";
import { type Grudge } from "../../network/network.ts";
import { oneWay } from "../../nemeses/one_way.ts";
import { simulate } from "../../run/run.ts";
import { type Simulation } from "../../run/simulation.ts";
import { loadWording, needs, NUMBERS, tries } from "@glomers/test-support";
import { faultPeriods, meanwhile } from "@glomers/checkers/run";
import { kindsOf } from "../../run/test_result.ts";

const wording = loadWording(import.meta.url);

const ids = ["n0", "n1", "n2", "n3", "n4"];

/** Returns the grudges that start and end the first fault on five nodes. */
function firstGrudges(seed: string): Grudge[] {
  const done: Grudge[] = [];
  const nothing = () => {};
  const cycle = oneWay({
    nodeIds: ids,
    partition(grudge, kind) {
      assert.equal(kind, "one-way");
      done.push(grudge);
    },
    kill: nothing,
    start: nothing,
    pause: nothing,
    resume: nothing,
    disturb: () => nothing,
    ask: nothing,
    after: nothing,
  }, new Random(seed));
  cycle.begin()?.apply(nothing);
  cycle.end()?.apply(nothing);
  return done;
}

Deno.test("one-way: no link is blocked in both directions, and the end heals all links", () => {
  const sizes = new Map<number, number>();
  for (let seed = 0; seed < 100; seed++) {
    const [grudge, healed] = firstGrudges(`${seed}`);
    assert.equal(healed.size, 0);
    let count = 0;
    for (const [to, sources] of grudge) {
      for (const from of sources) {
        assert.ok(to !== from && !grudge.get(from)?.has(to));
        count++;
      }
    }
    sizes.set(count, (sizes.get(count) ?? 0) + 1);
  }
  // Half of the ten links is five. Every other shape blocks four.
  assert.deepEqual([...sizes.keys()].sort(), [4, 5]);
});

// ---------------------------------------------------------------- broken twin

const update = message("update", { elements: array(json) });
const ask = message("ask", {});

/**
 * Creates a set whose nodes send each other new elements, and all elements
 * after a silence. Without `asks`, it wrongly assumes that links are symmetric,
 * so a node that always receives from a peer never resends to it. With `asks`,
 * the node that noticed the silence also requests all elements.
 */
const set = (asks: boolean): Program => (node: Node) => {
  const set = new Set<unknown>();
  const heard = new Map<string, number>();
  const sendElements = (peer: string, elements: unknown[]) =>
    node.send(peer, update({ elements }));
  node.on(update, ({ elements }, { src }) => {
    for (const element of elements) set.add(element);
    const silence = node.now() - (heard.get(src) ?? 0);
    heard.set(src, node.now());
    if (silence < 100) return;
    sendElements(src, [...set]);
    if (asks) node.send(src, ask());
  });
  node.on(ask, (_, { src }) => sendElements(src, [...set]));
  node.onInit(() => {
    node.every(20, () => node.peers.forEach((peer) => sendElements(peer, [])));
  });
  node.serve("g-set", {
    add({ element }) {
      set.add(element);
      node.peers.forEach((peer) => sendElements(peer, [element]));
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: [...set] }),
  });
};

function run(program: Program, nemesis: string, seed: number) {
  const flags = `-w g-set --bin - --node-count 5 --rate 20 --time-limit 20 ` +
    `--nemesis ${nemesis} --nemesis-interval 4 --seed one-way/${seed}`;
  return simulate(parseTestOptions(flags.split(" ")), program);
}

Deno.test(
  "one-way: a program that assumes symmetric links fails, although it tolerates partitions",
  needs("slow"),
  async (t) => {
    const caught: Simulation[] = [];
    for (let seed = 0; seed < 5; seed++) {
      if (seed >= tries(5) && caught.length >= 3) break;
      if (seed < tries(5)) {
        assert.equal((await run(set(true), "one-way", seed)).valid, true);
        assert.equal((await run(set(false), "partition", seed)).valid, true);
      }
      const result = await run(set(false), "one-way", seed);
      if (result.valid === false) caught.push(result);
    }
    assert.ok(caught.length >= 3, `${caught.length} of 5`);
    assert.ok(kindsOf(caught[0]).includes("lost"));
    const { history } = caught[0];
    const [first] = faultPeriods(history);
    await wording.assert(t, meanwhile([first], history), [NUMBERS]);
  },
);
