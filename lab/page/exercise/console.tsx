/**
 * Shows what the nodes logged in the displayed run.
 *
 * @module
 */
import { type Check } from "./use_check.ts";

/** Renders the console with its heading and node filter. It fills its parent. */
export function Console({ check }: { readonly check: Check }) {
  return (
    <section class="check-console" aria-label="Console">
      <h2>Console</h2>
      {check.state.status === "idle" && <p>Press Check to run your program.</p>}
    </section>
  );
}
