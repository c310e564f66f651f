/**
 * Tests the visualizations in reports of histories that were checked without a
 * run.
 */
import assert from "node:assert/strict";
import { CheckFolder } from "@glomers/test-support/system";
import { history, op } from "@glomers/test-support/histories";
import { show, testPage } from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

const both = (x: unknown, y: unknown) => [["r", 0, x], ["r", 1, y]];

const cases = [{
  model: "long-fork",
  events: history(
    ...op(0, "write", [["w", 0, 1]]),
    ...op(0, "write", [["w", 1, 1]]),
    ...op(7, "read", both(null, null), both(1, null)),
    ...op(9, "read", both(null, null), both(null, 1)),
  ),
  seen: ["li > b", "li > button"],
}, {
  model: "register",
  events: history(
    ...op(0, "write", 1),
    ...op(0, "write", 2),
    ...op(7, "read", null, 1),
  ),
  seen: [".bar-of.stuck text"],
}, {
  model: "list-append",
  events: history(
    ...op(0, "txn", [["append", 1, 1]]),
    ...op(7, "txn", [["r", 1, null]], [["r", 1, []]]),
    ...op(0, "txn", [["r", 1, null]], [["r", 1, [1]]]),
  ),
  seen: [".transaction", "li"],
}];

for (const { model, events, seen } of cases) {
  testPage(
    `history, ${model}: the finding's operations are fully visible without scrolling`,
    async () => {
      using desk = new CheckFolder();
      desk.write(
        "history.jsonl",
        ...events.map((event) => JSON.stringify(event)),
      );
      const { out } = await desk.check("history.jsonl", "--model", model);
      const [path] = /\S+\.html\b/.exec(out) ?? [];
      assert.ok(path, out);
      const viewport = { width: 1280, height: 720 };
      await using shown = await show(`${desk.path}/${path}`, { viewport });
      const picture = shown.page.locator(
        ".explains :is(.requests, .ring, .bars > svg)",
      );
      await picture.first().waitFor();
      assert.equal(
        await shown.page.locator('.isolation [data-status="violated"]').count(),
        model === "list-append" ? 1 : 0,
      );
      const parts = await picture.locator(seen.join(", ")).all();
      assert.ok(parts.length >= 2, `${parts.length} parts`);
      for (const part of parts) {
        const isWhole = await part.evaluate(
          (element, fold) => {
            const { right, bottom } = element.getBoundingClientRect();
            const frame = element.closest(".requests, .ring, svg")!
              .getBoundingClientRect();
            return right <= frame.right &&
              bottom <= Math.min(frame.bottom, fold);
          },
          viewport.height,
        );
        assert.ok(isWhole, `${await part.textContent()}`);
      }
      assert.deepEqual(shown.problems, []);
    },
    needs("slow"),
  );
}
