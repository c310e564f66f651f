/**
 * Lists the faults that the user injected.
 *
 * @module
 */
import { type Player } from "@glomers/viewer";
import { type FaultStep } from "@glomers/cluster/faults";
import { describeFaultStep } from "../../run/fault_actions.ts";
import { type Plan } from "../../run/plan.ts";
import { injectedFaults } from "../../run/routes.ts";

export function InjectedFaults({ plan, change, player }: {
  readonly plan: Plan;
  readonly change: (how: (plan: Plan) => Plan) => void;
  /** The playback that moves to a fault when its time is clicked. */
  readonly player?: Player;
}) {
  const faults = injectedFaults(plan);
  if (faults.length === 0) return null;
  const undo = (fault: FaultStep) =>
    change((plan) => ({
      ...plan,
      steps: plan.steps.filter((other) => other !== fault),
    }));
  return (
    <ul class="by-hand" aria-label="Faults you injected">
      {faults.map((fault) => {
        const time = `${(fault.at / 1000).toFixed(2)} s`;
        return (
          <li
            key={JSON.stringify(fault)}
            data-fault={fault.do}
            data-at={fault.at}
          >
            You {describeFaultStep(fault)} at {player
              ? (
                <button
                  type="button"
                  onClick={() => player.show(fault.at)}
                >
                  {time}
                </button>
              )
              : time}.{" "}
            <button type="button" class="link" onClick={() => undo(fault)}>
              Undo
            </button>
          </li>
        );
      })}
    </ul>
  );
}
