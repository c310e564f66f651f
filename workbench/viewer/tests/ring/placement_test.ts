import assert from "node:assert/strict";
import { arrange } from "../../pictures/counter/arrangement.ts";
import { arrowheadOf } from "../../ring/draw_message_marks.ts";
import { layoutOf, pointOf } from "../../ring/layout.ts";
import {
  type MessageNow,
  type RingSnapshot,
} from "../../ring/ring_snapshot.ts";
import { boxOf, obstaclesOf, placeMessages } from "../../ring/placement.ts";
import { targetAt } from "../../ring/target_at.ts";
import { overlap } from "../../ui/labels.ts";

const momentOf = (
  nodes: readonly string[],
  messages: readonly Omit<MessageNow, "id">[],
): RingSnapshot => ({
  nodes: nodes.map((name) => ({ name, is: "up" })),
  services: ["seq-kv"],
  links: [],
  messages: messages.map((message, id) => ({ ...message, id })),
});

Deno.test("placement: requests and replies cover nothing on their way", () => {
  for (const nodes of [["n0"], ["n0", "n1"], ["n0", "n1", "n2"]]) {
    for (const [width, height] of [[356, 200], [468, 250], [909, 390]]) {
      const layout = arrange(
        nodes,
        [{ name: "seq-kv", lines: 1 }],
        width,
        height,
      );
      for (let share = 0; share <= 1; share += 0.125) {
        const moment = momentOf(
          nodes,
          nodes.flatMap((node) => [
            { from: node, to: "seq-kv", share, token: "read" },
            { from: "seq-kv", to: node, share, token: "error" },
          ]),
        );
        const taken = obstaclesOf(layout, moment, layout.radius);
        for (const { message, at } of placeMessages(layout, moment)) {
          const box = boxOf(message, at, layout.size);
          assert.ok(
            !taken.some((other) => overlap(box, other)),
            `${nodes.length} nodes, ${width} px: ${JSON.stringify(message)}`,
          );
          taken.push(box);
        }
      }
    }
  }
});

Deno.test("placement: no arrowhead covers a token on a busy link", () => {
  const moment = momentOf(
    ["n0"],
    [0, 0.2, 0.4, 0.6, 0.8, 1].flatMap((share) => [
      { from: "n0", to: "seq-kv", share, token: "114" },
      { from: "seq-kv", to: "n0", share, token: "23" },
    ]),
  );
  const layout = layoutOf(moment, 356, 460);
  const placed = placeMessages(layout, moment);
  const tokens = placed.map(({ message, at }) =>
    boxOf(message, at, layout.size)
  );
  for (const { message, at } of placed) {
    const [tip] = arrowheadOf(layout, message, at);
    const area = { ...tip, width: 0.1, height: 0.1 };
    assert.deepEqual(tokens.filter((token) => overlap(area, token)), []);
  }
});

Deno.test("placement: only the second of two tokens moves, and it can be clicked there", () => {
  const message = { from: "n0", to: "n1", share: 0.5, token: "32" };
  const moment = momentOf(["n0", "n1"], [message, message]);
  const layout = layoutOf(moment, 900, 400);
  const [first, second] = placeMessages(layout, moment);
  assert.deepEqual(first.at, pointOf(layout, message));
  assert.deepEqual(targetAt(layout, moment, second.at), {
    kind: "message",
    message: 1,
  });
});

Deno.test("placement: a service's obstacle includes the frame around its name", () => {
  const widthOf = (name: string): number => {
    const moment = { ...momentOf([], []), services: [name] };
    return obstaclesOf(layoutOf(moment, 400, 300), moment, 0)[0].width;
  };
  const character = widthOf("seq-kv") - widthOf("seq-k");
  assert.ok(widthOf("seq-kv") > 7 * character);
});
