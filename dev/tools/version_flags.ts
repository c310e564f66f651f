/**
 * The flags of the tools that compare versions on a random sample.
 *
 * @module
 */
import { text } from "@glomers/flags";

type TextFlag = ReturnType<typeof text>;

/** @param references names the versions that `--against` defaults to */
export const versionFlags = (
  references: string,
): Record<"seed" | "candidate" | "against", TextFlag> => ({
  "seed": text({ value: "TEXT", help: "seed of the sample", defaultText: "0" }),
  "candidate": text({
    value: "COMMIT",
    help: "version to judge",
    defaultText: "the working tree",
  }),
  "against": text({
    value: "COMMIT,...",
    help: "versions to compare it with",
    defaultText: references,
  }),
});
