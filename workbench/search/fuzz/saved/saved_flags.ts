/**
 * The flags for saved failures.
 *
 * @module
 */
import { text, toggle } from "@glomers/flags";

/** The default folder that has a folder of saved failures for each workload. */
export const FAILURES_ROOT = "testdata/glomers";

export const savedFlags = {
  "save-failure": toggle(
    "keep a failure as a test, in a file that later searches try first",
    "[saved failures](testing.md#keep-a-failure-as-a-test)",
  ),
  "failures-dir": text({
    value: "DIR",
    help: "folder of the saved failures",
    defaultText: `\`${FAILURES_ROOT}/WORKLOAD\``,
  }),
  "skip-saved": toggle("do not try the saved failures"),
};
