/**
 * Renders the transactions of an anomaly, with a labeled arrow for each edge of
 * a dependency cycle.
 *
 * @module
 */
import { type RunDocument } from "@glomers/analysis";
import {
  shortened,
  type ShownMicroOperation,
  type ShownTransaction,
} from "../../workloads/transactions/transactions.ts";
import { Value, type ValueStyle } from "../parts/value.tsx";
import { keyText } from "../parts/value_text.ts";
import { edgeLegend, type PicturedAnomaly, progressAt } from "./anomaly.ts";
import { contentText } from "./replicas.ts";
import { CycleDiagram } from "../../workloads/transactions/cycle_diagram.tsx";

interface Props {
  readonly run: RunDocument;
  readonly anomaly: PicturedAnomaly;
  readonly time: number;
}

/** The number of micro-operations that are shown for a transaction. */
const MAX_MICROS = 4;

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
  return (
    <section class="txn-anomaly" aria-label="Dependency cycle">
      <CycleDiagram
        story={props.anomaly}
        width={props.width}
        card={(transaction) => <Card {...props} transaction={transaction} />}
      >
        <div class="picture-callout" data-callout={type}>
          <strong>Dependency cycle</strong>
          <p>
            No serial order satisfies{" "}
            {edges.length === 2 ? "both edges" : "every edge"}.
          </p>
        </div>
      </CycleDiagram>
      <p class="picture-legend">
        {edgeLegend(edges)} {isPartial
          ? `This cycle is one step in a proof of ${type}, and may assume an order of writes.`
          : `The checker reports this cycle as ${type}.`}
      </p>
    </section>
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
