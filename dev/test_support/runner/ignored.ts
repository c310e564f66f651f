/**
 * Says why tests were ignored. Deno only counts them, and hides the output of
 * parallel tests, so their threads write the unmet requirements to a file.
 *
 * @module
 */

/** The environment variable with the path of that file. */
export const UNMET_FILE_VARIABLE = "GLOMERS_UNMET_REQUIREMENTS";

const SLOW_TESTS = `\
Ignored: the slow tests, most of which use browsers, compilers, packages, earlier
  releases or long searches. Random searches tried a fixed sample of their cases.
  To run the slow tests, as CI does: TRIES=some ./run.sh test [FILE OR FOLDER]
  TRIES=all also enlarges the searches.`;

/** Returns what was left out, why, and how to run it. */
export function explainIgnored(unmetFile: string): string[] {
  const unmet = new Set(Deno.readTextFileSync(unmetFile).match(/\S+/g));
  const paragraphs = unmet.delete("slow") ? [SLOW_TESTS] : [];
  if (unmet.size > 0) {
    paragraphs.push(
      `Ignored: the tests that need ${[...unmet].toSorted().join(", ")}, ` +
        "which this machine lacks.\n" +
        "  To install the tools on Debian or Ubuntu: .ci/install_tools",
    );
  }
  return paragraphs;
}
