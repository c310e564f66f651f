/**
 * Converts a fault on nodes or links to the steps of a fault script.
 *
 * @module
 */
import { type Random } from "../clock/random.ts";
import { type FaultStep } from "../nemeses/fault_script.ts";
import { killMark } from "../nemeses/kill_kind.ts";
import { minMembers } from "../nemeses/membership.ts";
import { type ClusterFaultKind } from "./fault_plan.ts";

/** A step whose time is yet to be set. */
export type UntimedStep<Step = FaultStep> = Step extends FaultStep
  ? Omit<Step, "at">
  : never;

/** The steps that begin a fault and the steps that end it. */
export interface FaultSteps {
  readonly begin: readonly UntimedStep[];
  readonly end: readonly UntimedStep[];
}

/** The probability that a partition leaves one link of the boundary intact. */
const BRIDGE_CHANCE = 0.15;

/** Creates the steps of one run's faults. */
export class ClusterFaults {
  /**
   * The nodes that may be removed from the membership. The set has a fixed
   * limit, so enough members remain even if shrinking deletes some additions.
   */
  readonly #removable: string[] = [];

  constructor(
    private readonly nodeIds: readonly string[],
    private readonly pCrash: number,
  ) {}

  stepsOf(
    kind: ClusterFaultKind,
    nodes: readonly string[],
    random: Random,
  ): FaultSteps {
    switch (kind) {
      case "kill": {
        const isCrash = random.chance(this.pCrash);
        const mark = killMark(isCrash ? "crash" : "power-failure");
        return {
          begin: nodes.map((node) => ({ do: "kill", node, ...mark })),
          end: nodes.map((node) => ({ do: "start", node })),
        };
      }
      case "pause":
        return {
          begin: nodes.map((node) => ({ do: "pause", node })),
          end: nodes.map((node) => ({ do: "resume", node })),
        };
      case "partition":
        return this.#partition(nodes, random);
      case "membership":
        return this.#removal(nodes, random);
    }
  }

  /** Separates some nodes from the other nodes. */
  #partition(side: readonly string[], random: Random): FaultSteps {
    const others = this.nodeIds.filter((id) => !side.includes(id));
    const links = side.flatMap((a) => others.map((b) => [a, b] as const));
    const cut = links.length > 1 && random.chance(BRIDGE_CHANCE)
      ? random.shuffle(links).slice(1)
      : links;
    return {
      begin: cut.map((link) => ({ do: "cut", link })),
      end: cut.map((link) => ({ do: "heal", link })),
    };
  }

  /**
   * Asks each of the nodes to remove a member, and later adds the members back.
   */
  #removal(asked: readonly string[], random: Random): FaultSteps {
    const { nodeIds } = this;
    const limit = nodeIds.length - minMembers(nodeIds.length);
    if (limit === 0) return { begin: [], end: [] };
    const requests = asked.slice(0, limit).map((via) => {
      const isFull = this.#removable.length === limit;
      const node = random.pick(isFull ? this.#removable : nodeIds);
      if (!this.#removable.includes(node)) this.#removable.push(node);
      return { node, via };
    });
    return {
      begin: requests.map((request) => ({ do: "remove-member", ...request })),
      end: requests.map(({ node }) => ({
        do: "add-member",
        node,
        via: random.pick(nodeIds),
      })),
    };
  }
}
