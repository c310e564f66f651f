/** Tests which notes the output of a single run includes. */
import assert from "node:assert/strict";
import { untilHeard } from "@glomers/lessons/programs";
import { runCase } from "@glomers/test-support/runs";
import { formatRun } from "../terminal/run_text.ts";
import { needs } from "@glomers/test-support";

const RETRIES =
  "-w broadcast --node-count 3 --rate 5 --time-limit 2 --latency 100 --seed 1";
const KILLS = "--nemesis kill --nemesis-interval 0.5";

for (
  const [valid, flags] of [[true, RETRIES], [
    false,
    `${RETRIES} ${KILLS}`,
  ]] as const
) {
  Deno.test(
    `notes: early retries are ${
      valid
        ? "printed for a valid run"
        : "printed for a failed run only with --verbose"
    }`,
    needs("slow"),
    async () => {
      const { result } = await runCase("retries", flags, () => untilHeard)
        .run();
      assert.equal(result.valid, valid);
      const note = result.notes.at(-1) ?? assert.fail();
      assert.equal(formatRun(result, { verbose: false }).includes(note), valid);
      assert.ok(formatRun(result, { verbose: true }).includes(note));
    },
  );
}
