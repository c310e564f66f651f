import assert from "node:assert/strict";
import { Desk } from "../../../support/check_command.ts";
import { transactionHistory } from "../../../support/history.ts";

Deno.test("check: transactions that are valid only against real time say so", async () => {
  using desk = new Desk();
  const told = async (read: number) => {
    const file = `${desk.path}/history.json`;
    const events = transactionHistory(
      `0: r x _, w x 1\n1: w x 2\n\n2: r x ${read}`,
    );
    Deno.writeTextFileSync(file, JSON.stringify(events));
    const { code, out } = await desk.check(
      file,
      "--no-report",
      "--consistency-models=serializable",
    );
    assert.equal(code, 0);
    return out;
  };
  assert.match(
    await told(1),
    /^Note: Real time is no part of serializable.*\nWith .* invalid/,
  );
  assert.doesNotMatch(await told(2), /Real time/);
});
