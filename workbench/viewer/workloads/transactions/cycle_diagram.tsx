/**
 * Draws a dependency cycle, with a labeled arrow for each edge.
 *
 * @module
 */
import { type ComponentChildren, Fragment } from "preact";
import {
  type AnomalyStory,
  type ShownEdge,
  type ShownTransaction,
} from "./transactions.ts";

/** The minimum widths of a transaction and of an edge's label, in pixels. */
const CARD_WIDTH = 180;
const EDGE_WIDTH = 140;

/** Chooses between two arcs, a row with a return arrow, and a column. */
function shapeOf(count: number, width: number): "pair" | "row" | "column" {
  if (width < count * CARD_WIDTH + count * EDGE_WIDTH) return "column";
  return count === 2 ? "pair" : "row";
}

export function CycleDiagram(
  { story: { transactions, edges }, width, card, children }: {
    readonly story: AnomalyStory;
    readonly width: number;
    /** Renders a transaction as an element of the class `txn-card`. */
    readonly card: (transaction: ShownTransaction) => ComponentChildren;
    /** A caption, which goes inside a cycle of two and above any other. */
    readonly children?: ComponentChildren;
  },
) {
  const shape = shapeOf(transactions.length, width);
  return (
    <>
      {shape !== "pair" && children}
      <div
        class="txn-cycle"
        data-shape={shape}
        style={{ "--edges": edges.length - 1 }}
      >
        {transactions.map((transaction, i) => (
          <Fragment key={transaction.name}>
            {card(transaction)}
            <Arrow edge={edges[i]} transactions={transactions} />
          </Fragment>
        ))}
        {shape === "pair" && children}
      </div>
    </>
  );
}

function Arrow({ edge: { from, to, kind, why }, transactions }: {
  readonly edge: ShownEdge;
  readonly transactions: readonly ShownTransaction[];
}) {
  return (
    <div class="txn-edge" data-edge={kind} data-returns={to === 0 || undefined}>
      <span class="txn-arrow">
        <code>{kind}</code>
      </span>
      <p>
        <b>
          {transactions[from].name} must come before {transactions[to].name}
        </b>{" "}
        {why}
      </p>
    </div>
  );
}
