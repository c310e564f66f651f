/** The picture of anomalies shows what the checkers forbid, and where first. */
import assert from "node:assert/strict";
import { check } from "../../../checkers/mod.ts";
import { type Op, type OpType } from "../../../checkers/history.ts";

const picture = Deno.readTextFileSync(
  new URL("../../../docs/pictures/anomalies.svg", import.meta.url),
);

const BOX =
  /class="(transaction|aborted)" x="(\d+)" y="(\d+)" width="(\d+)".*\n((?: *<text x.*\n)+)/g;

/** The transactions of a panel: a row is a client, and time runs to the right. */
function historyIn(panel: string): Op[] {
  const events = [...panel.matchAll(BOX)].flatMap(
    ([, kind, x, y, w, texts]) => {
      const steps = [...texts.matchAll(/>(read|write) (\w): (\d|–)</g)]
        .map(([, what, key, value]) =>
          [what[0], key, value === "–" ? null : Number(value)] as const
        );
      const asked = steps.map(([what, key, value]) =>
        [what, key, what === "r" ? null : value] as const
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
        event("invoke", Number(x), asked),
        event(end, Number(x) + Number(w), steps),
      ];
    },
  );
  return events.toSorted((a, b) => a.time - b.time)
    .map((event, index) => ({ ...event, index }));
}

Deno.test("picture: each anomaly is forbidden by its model and all later ones, and allowed by the one before", () => {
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
