/**
 * Exports fast-check with a fixed seed, so that a property test has the same
 * result on every run of a commit. `PROPERTY_SEED` selects other cases.
 *
 * @module
 */
import fc from "fast-check";
import { PROPERTY_SEED } from "@glomers/solutions/sizes";

fc.configureGlobal({ seed: PROPERTY_SEED });

export default fc;
