/**
 * Renders the transactions of an anomaly, with a labeled arrow for each edge of
 * a dependency cycle.
 *
 * @module
 */
import { Fragment } from "preact";
import { type RunDocument } from "@glomers/analysis";
import {
  shortened,
  type ShownEdge,
  type ShownMicroOperation,
  type ShownTransaction,
} from "../../workloads/transactions/transactions.ts";
import { Value, type ValueStyle } from "../parts/value.tsx";
import { keyText } from "../parts/value_text.ts";
import { edgeLegend, type PicturedAnomaly, progressAt } from "./anomaly.ts";
import { contentText } from "./replicas.ts";

interface Props {
  readonly run: RunDocument;
  readonly anomaly: PicturedAnomaly;
  readonly time: number;
}

/** The minimum widths of a transaction and of an edge's label, in pixels. */
const CARD_WIDTH = 180;
const EDGE_WIDTH = 140;
/** The number of micro-operations that are shown for a transaction. */
const MAX_MICROS = 4;

/** Chooses between two arcs, a row with a return arrow, and a column. */
function shapeOf(count: number, width: number): "pair" | "row" | "column" {
  if (width < count * CARD_WIDTH + count * EDGE_WIDTH) return "column";
  return count === 2 ? "pair" : "row";
}

export function AnomalyDiagram(props: Props & { readonly width: number }) {
  const { transactions, edges, why, anomaly: type, isPartial } = props.anomaly;
  if (edges.length === 0) {
    return (
      <section class="txn-anomaly" aria-label={`Anomaly ${type}`}>
        <div class="txn-cards">
          {transactions.map((transaction) => (
            <Card key={transaction.name} {...props} transaction={transaction} />
          ))}
        </div>
        <div class="picture-callout" data-callout={type}>
          <p>{why}</p>
        </div>
      </section>
    );
  }
  const shape = shapeOf(transactions.length, props.width);
  const callout = (
    <div class="picture-callout" data-callout={type}>
      <strong>Dependency cycle</strong>
      <p>
        No serial order satisfies{" "}
        {edges.length === 2 ? "both edges" : "every edge"}.
      </p>
    </div>
  );
  return (
    <section class="txn-anomaly" aria-label="Dependency cycle">
      {shape !== "pair" && callout}
      <div
        class="txn-cycle"
        data-shape={shape}
        style={{ "--edges": edges.length - 1 }}
      >
        {transactions.map((transaction, i) => (
          <Fragment key={transaction.name}>
            <Card {...props} transaction={transaction} />
            <Arrow edge={edges[i]} transactions={transactions} />
          </Fragment>
        ))}
        {shape === "pair" && callout}
      </div>
      <p class="picture-legend">
        {edgeLegend(edges)} {isPartial
          ? `This cycle is one step in a proof of ${type}, and may assume an order of writes.`
          : `The checker reports this cycle as ${type}.`}
      </p>
    </section>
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

function Card(props: Props & { readonly transaction: ShownTransaction }) {
  const { run, anomaly, time, transaction } = props;
  const { node, type } = run.operations[transaction.operation];
  const progress = progressAt(run, transaction, time);
  const { shown, omitted } = shortened(transaction.micros, MAX_MICROS);
  const styleOf = ({ source, isAtIssue }: ShownMicroOperation): ValueStyle => {
    if (anomaly.staleReads.has(source)) return "stale";
    return isAtIssue ? "current" : "plain";
  };
  return (
    <div class="txn-card" data-progress={progress}>
      <p>
        <b>{transaction.name}</b> {node && <span>on {node}</span>}{" "}
        <small>{progress}</small>
      </p>
      <ol>
        {shown.map((micro, i) => {
          const [f, key, value] = micro.source;
          const isUnknown = f === "r" && type !== "ok";
          return (
            <li key={i} data-involved={micro.isAtIssue || undefined}>
              <code>{verbOf(f)} key {keyText(key)}</code>{" "}
              <Value
                text={isUnknown ? "?" : contentText(value)}
                style={styleOf(micro)}
              />
            </li>
          );
        })}
        {omitted > 0 && (
          <li>
            <small>and {omitted} more</small>
          </li>
        )}
      </ol>
    </div>
  );
}

function verbOf(f: unknown): string {
  if (f === "r") return "read";
  return f === "w" ? "write" : keyText(f);
}
