/**
 * Tests that the diagram of anomalies shows each anomaly under the weakest
 * model that forbids it.
 */
import assert from "node:assert/strict";
import { check } from "../../mod.ts";
import { type Op, type OpType } from "../../history/history.ts";

const picture = Deno.readTextFileSync(
  new URL("../../../docs/pictures/anomalies.svg", import.meta.url),
);

const BOX =
  /class="(transaction|aborted)" x="(\d+)" y="(\d+)" width="(\d+)".*\n((?: *<text x.*\n)+)/g;

/**
 * Parses the history in a panel, where each row is a client and time runs to
 * the right.
 */
function historyIn(panel: string): Op[] {
  const events = [...panel.matchAll(BOX)].flatMap(
    ([, kind, x, y, w, texts]) => {
      const steps = [...texts.matchAll(/>(read|write) (\w): (\d|–)</g)]
        .map(([, action, key, value]) =>
          [action[0], key, value === "–" ? null : Number(value)] as const
        );
      const request = steps.map(([action, key, value]) =>
        [action, key, action === "r" ? null : value] as const
      );
      const event = (type: OpType, time: number, value: unknown) => ({
        index: 0,
        process: Number(y),
        f: "txn",
        type,
        time,
        value,
      });
      const end = kind === "aborted" ? "fail" : "ok";
      return [
        event("invoke", Number(x), request),
        event(end, Number(x) + Number(w), steps),
      ];
    },
  );
  return events.toSorted((a, b) => a.time - b.time)
    .map((event, index) => ({ ...event, index }));
}

Deno.test("picture: each anomaly is allowed by the previous model and forbidden by its own and all later models", () => {
  const panels = [...picture.matchAll(/<g id="([\w-]+)">\n(.*?)<\/g>/gs)];
  assert.equal(panels.length, 6);
  const models = panels.map(([, model]) => model);
  for (const [i, [, model, panel]] of panels.entries()) {
    const weaker = models[i - 1] ?? "read-uncommitted";
    const history = historyIn(panel);
    assert.ok(history.length >= 4, model);
    const isValid = (name: string) =>
      check(history, "rw-register", { consistencyModels: [name] }).valid;
    assert.equal(isValid(weaker), true, `${model} at ${weaker}`);
    for (const stronger of models.slice(i)) {
      assert.equal(isValid(stronger), false, `${model} at ${stronger}`);
    }
  }
});
