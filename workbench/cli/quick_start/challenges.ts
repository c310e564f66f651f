/**
 * The entry point through which `run.sh` runs the challenges.
 *
 * @module
 */
import { loadOrExit } from "./load.ts";

const { runChallenges } = await loadOrExit<
  typeof import("../run_challenges.ts")
>(import.meta.resolve("../run_challenges.ts"));
await runChallenges();
