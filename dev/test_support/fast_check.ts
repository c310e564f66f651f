/**
 * Exports fast-check with a fixed seed, so that a property test has the same
 * result on every run of a commit. `PROPERTY_SEED` selects other cases.
 *
 * @module
 */
import * as fc from "fast-check";
import { PROPERTY_SEED } from "@glomers/solutions/sizes";

fc.configureGlobal({ seed: PROPERTY_SEED });

/** Well-formed text of any code points. The unit "binary" takes two seconds to set up. */
export const unicodeText: fc.Arbitrary<string> = fc.string({
  unit: fc.nat(0x10ffff).map((code) =>
    String.fromCodePoint(code).toWellFormed()
  ),
});

export * as default from "fast-check";
