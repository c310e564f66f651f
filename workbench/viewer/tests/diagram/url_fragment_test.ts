import assert from "node:assert/strict";
import { formatFragment, parseFragment } from "../../diagram/url_fragment.ts";
import {
  faultOf,
  findingOf,
  operationOf,
  runOf,
} from "@glomers/test-support/runs";

const run = runOf({
  duration: 10_000,
  rows: [{ from: "n0", to: "n1", sent: 1, ended: 2 }],
  operations: [operationOf({}), operationOf({ start: 5 })],
  faults: [faultOf({})],
  findings: [findingOf({}), findingOf({ operations: [1] })],
});

Deno.test("URL fragment: the view, selection and highlight survive a round trip", () => {
  for (
    const place of [
      {
        view: { start: 3210, end: 3610 },
        selection: { kind: "message", at: 0 },
        lighting: "cone",
        finding: 0,
      },
      {
        view: { start: -100, end: 10_100 },
        selection: { kind: "operation", at: 1 },
        lighting: "value",
        finding: 1,
      },
      {
        view: { start: 1234.567, end: 1234.667 },
        selection: { kind: "fault", at: 0 },
        lighting: "all",
        finding: 0,
      },
    ] as const
  ) {
    const restored = parseFragment(formatFragment(place), run);
    assert.ok(restored);
    assert.ok(Math.abs(restored.view.start - place.view.start) < 1e-3);
    assert.ok(Math.abs(restored.view.end - place.view.end) < 1e-3);
    assert.deepEqual({ ...restored, view: place.view }, place);
  }
});

Deno.test("URL fragment: times have only as many digits as the view needs", () => {
  assert.equal(
    formatFragment({
      view: { start: 3210.0004, end: 3610 },
      selection: { kind: "message", at: 8123 },
      lighting: "all",
      finding: 0,
    }),
    "#t=3.21-3.61&m=8123",
  );
});

Deno.test("URL fragment: invalid ranges are rejected and invalid fields are ignored", () => {
  for (const address of ["", "#", "#t=5", "#t=4-3", "#t=a-b", "#m=0"]) {
    assert.equal(parseFragment(address, run), undefined, address);
  }
  const place = parseFragment("#t=1-2&m=7&finding=9&light=up", run);
  assert.equal(place?.selection, undefined);
  assert.deepEqual([place?.finding, place?.lighting], [0, "all"]);
});
