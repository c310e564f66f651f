/**
 * Exports fast-check with a fixed seed, so that a property test has the same
 * result on every run of a commit. `PROPERTY_SEED` selects other cases.
 *
 * @module
 */
import fc from "fast-check";

const VARIABLE = "PROPERTY_SEED";

// A test that runs without permissions may not read the environment.
const { state } = Deno.permissions.querySync({
  name: "env",
  variable: VARIABLE,
});
const text = state === "granted" ? Deno.env.get(VARIABLE) : undefined;
const seed = Number(text ?? 1);
if (!Number.isSafeInteger(seed)) {
  throw new RangeError(`${VARIABLE} must be an integer, got "${text}"`);
}
fc.configureGlobal({ seed });

export default fc;
