import assert from "node:assert/strict";
import { layoutOf, pointOf } from "../../ring/layout.ts";
import { targetAt } from "../../ring/target_at.ts";
import { type RingSnapshot } from "../../ring/ring_snapshot.ts";

const momentOf = (count: number): RingSnapshot => ({
  nodes: Array.from({ length: count }, (_, i) => ({ name: `n${i}`, is: "up" })),
  services: ["lin-kv"],
  links: [{ between: ["n0", "n2"] }],
  messages: [
    { id: 5, from: "n0", to: "n1", share: 0.5, token: "32" },
    { id: 6, from: "c7", to: "n1", share: 0.5, token: "33" },
  ],
});

const sizes = [[1020, 520], [909, 390], [390, 250]] as const;

Deno.test("layout: nodes are visible and do not overlap at any cluster size", () => {
  for (const count of [1, 2, 3, 5, 9, 10, 25]) {
    for (const [width, height] of sizes) {
      const { spots, rim } = layoutOf(momentOf(count), width, height);
      const nodes = [...spots].filter(([name]) => name !== "lin-kv");
      for (const [name, { x, y }] of nodes) {
        const what = `${name} of ${count} in ${width} x ${height}`;
        assert.ok(x > rim && x < width - rim, what);
        assert.ok(y > rim && y < height - rim, what);
        for (const [other, at] of nodes) {
          if (other === name) continue;
          assert.ok(Math.hypot(at.x - x, at.y - y) > 1.9 * rim, what);
        }
      }
    }
  }
});

Deno.test("layout: client messages are fully visible and outside the node's rim", () => {
  for (const count of [1, 2, 3, 5, 9]) {
    for (const [width, height] of sizes) {
      const moment = momentOf(count);
      const layout = layoutOf(moment, width, height);
      const half = layout.size * 0.75;
      for (const { name } of moment.nodes) {
        for (const share of [0, 0.5, 1]) {
          const { x, y } = pointOf(layout, { from: "c1", to: name, share }) ??
            { x: NaN, y: NaN };
          const what = `to ${name} of ${count} in ${width} x ${height}`;
          assert.ok(x >= half && x <= width - half, `${what}: x is ${x}`);
          assert.ok(y >= half && y <= height - half, `${what}: y is ${y}`);
          const node = layout.spots.get(name) ?? { x: NaN, y: NaN };
          assert.ok(Math.hypot(node.x - x, node.y - y) >= layout.rim, what);
        }
      }
    }
  }
});

Deno.test("layout: a click selects the nearest node, message or link", () => {
  const moment = momentOf(5);
  const layout = layoutOf(moment, 1020, 520);
  const at = (name: string) => layout.spots.get(name) ?? { x: NaN, y: NaN };
  const click = (point: { readonly x: number; readonly y: number }) =>
    targetAt(layout, moment, point);
  assert.deepEqual(click(at("n3")), { kind: "node", node: "n3" });
  for (const message of moment.messages) {
    assert.deepEqual(click(pointOf(layout, message) ?? at("")), {
      kind: "message",
      message: message.id,
    });
  }
  const [a, b] = [at("n0"), at("n2")];
  assert.deepEqual(click({ x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }), {
    kind: "link",
    link: ["n0", "n2"],
  });
  assert.equal(click({ x: 5, y: 5 }), undefined);
});
