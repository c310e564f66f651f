/** Tests of the explanation for a seed that timed out. */
import assert from "node:assert/strict";
import { type JournalEvent } from "@glomers/cluster";
import {
  explainTimeout,
  type SeedProgress,
  SeedProgressReporter,
  trafficNotice,
} from "../watchers/seed_progress.ts";
import { assertMentions, loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("seed timeout: a loop, a message storm, a long run and a slow check have different explanations", async (t) => {
  const reach = { time: 1500, messages: 900, ofClients: 30, isOver: false };
  const reasons = [
    explainTimeout(undefined, 1),
    explainTimeout(reach, 0.9),
    explainTimeout({ ...reach, messages: 9000 }, 0),
    explainTimeout(reach, 0),
    explainTimeout({ ...reach, isOver: true }, 0.9),
  ];
  assert.equal(new Set(reasons).size, reasons.length);
  assertMentions(reasons[1], "1.500", 900);
  for (const reason of reasons) await wording.assert(t, reason);
});

Deno.test("seed timeout: the end of a run is reported unless a built-in checker has a short history to check", () => {
  const reportsEnd = (clientMessages: number, isBuiltIn: boolean): boolean => {
    const reports: SeedProgress[] = [];
    const reporter = new SeedProgressReporter(
      (reach) => reports.push(reach),
      undefined,
      isBuiltIn,
    );
    const packet = { src: "c1", dest: "n0" };
    for (let n = 0; n < clientMessages; n++) {
      reporter.onMessage({ type: "send", packet } as JournalEvent);
    }
    reporter.onEnd();
    return reports.some(({ isOver }) => isOver);
  };
  assert.equal(reportsEnd(12, true), false);
  assert.equal(reportsEnd(12, false), true);
  assert.equal(reportsEnd(200, true), true);
});

Deno.test("seed timeout: the types that flood a run are named, also before the timeout", () => {
  const reporter = new SeedProgressReporter(() => {});
  const send = (src: string, type: string, count: number): void => {
    const packet = { src, dest: "n0", body: { type } };
    for (let n = 0; n < count; n++) {
      reporter.onMessage({ type: "send", packet } as JournalEvent);
    }
  };
  send("c1", "broadcast", 50);
  send("n1", "hello", 6000);
  assert.equal(trafficNotice(reporter.progress, 10_000), undefined);

  send("n1", "gossip", 6000);
  send("n1", "ack", 60);
  const { progress } = reporter;
  assert.equal(trafficNotice(progress, 100), undefined);
  assertMentions(
    trafficNotice(progress, 10_000) ?? "",
    "gossip",
    40,
    "ack",
    60,
  );
  assertMentions(explainTimeout(progress, 0), "gossip", 40, "ack", 60);
});
