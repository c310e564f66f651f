/**
 * Defines the flags of the commands that run challenges.
 *
 * @module
 */
import { maelstromVerdictFlag } from "@glomers/cluster/options";
import { number, optional, text, toggle } from "@glomers/flags";
import { outputFlags } from "../../terminal/output.ts";

export const challengeFlags = {
  "bin": text({
    value: "FILE",
    help: "test this node program instead of the project's solution",
  }),
  "full": toggle(
    "run each challenge for as long as fly.io specifies (20 s for `beyond`)",
  ),
  "time-limit": optional(number("positive", {
    value: "S",
    help: "run each challenge for S seconds",
    default: 60,
  }, "a number of seconds")),
  ...outputFlags,
  ...maelstromVerdictFlag,
  "maelstrom": text({
    value: "[FILE]",
    help: "run on the real Maelstrom: FILE, " +
      "$MAELSTROM, or `maelstrom` on PATH",
  }),
};
