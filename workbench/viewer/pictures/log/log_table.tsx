/**
 * Renders the logs as a table with one row per node. Screen readers get the
 * same table, with the state of each entry in words.
 *
 * @module
 */
import { type ComponentChildren, Fragment } from "preact";
import { type FrameRow, type LogCell, type LogFrame } from "./frame.ts";
import { type LogsNow } from "./logs_now.ts";

interface Props {
  readonly now: LogsNow;
  readonly frame: LogFrame;
  /** Renders a node's name, which may be a button. */
  readonly nameOf: (node: string) => ComponentChildren;
}

/** The number of digits that fit above a column. */
const MAX_DIGITS = 5;

export function LogTable({ now, frame, nameOf }: Props) {
  const { columns, terms, rows } = frame;
  const committed = columns.findIndex(({ position }) =>
    position === now.commit
  );
  return (
    <div class="log-table" role="table" aria-label={now.caption}>
      {now.unit === "index" && (
        <div class="log-line log-terms" aria-hidden="true">
          <span />
          {terms.map(({ term, length }, i) => (
            <span key={i} style={{ gridColumn: `span ${length}` }}>
              {term !== undefined && `term ${term}`}
            </span>
          ))}
        </div>
      )}
      <div class="log-line log-heads" role="row">
        <span role="columnheader">{now.unit}</span>
        {columns.map(({ position, name = "" }, i) => (
          <span
            key={position}
            role="columnheader"
            title={name}
            data-marked={position === now.callout?.position || undefined}
            data-commit={i === committed || undefined}
          >
            {name.length > MAX_DIGITS ? `…${name.slice(1 - MAX_DIGITS)}` : name}
          </span>
        ))}
      </div>
      {rows.map((row) => (
        <Fragment key={row.node}>
          {row.isAfterPartition && (
            <div class="log-partition" role="row">
              <span role="cell">partition</span>
            </div>
          )}
          <div
            class="log-line log-row"
            role="row"
            data-node={row.node}
            data-status={row.status}
          >
            <span class="log-node" role="rowheader">
              <b>{nameOf(row.node)}</b>
              <Role row={row} />
            </span>
            {row.cells.map((cell, i) => (
              <span
                key={columns[i].position}
                class="log-slot"
                role="cell"
                data-commit={i === committed || undefined}
              >
                <Entry cell={cell} legend={now.legend} />
              </span>
            ))}
            {row.endsAt !== undefined && <End row={row} unit={now.unit} />}
          </div>
        </Fragment>
      ))}
    </div>
  );
}

function Role(
  { row: { status, role, isLeader, term } }: { readonly row: FrameRow },
) {
  if (status === "down") return <small class="log-status">Killed</small>;
  if (status === "paused") return <small class="log-status">Paused</small>;
  return (
    <small
      class={isLeader ? "log-leader" : undefined}
      title={term === undefined ? undefined : `term ${term}`}
    >
      {role}
    </small>
  );
}

/**
 * States where a log ends, if none of its entries are in the visible columns.
 */
function End({ row, unit }: { readonly row: FrameRow; readonly unit: string }) {
  return row.cells.every(({ state }) => state === "empty") && (
    <span class="log-end" role="cell">ends at {unit} {row.endsAt}</span>
  );
}

function Entry({ cell, legend }: {
  readonly cell: LogCell;
  readonly legend: LogsNow["legend"];
}) {
  const { state, entry, showsTerm, isMarked } = cell;
  const meanings = { ...legend, empty: "No entry", compacted: "In a snapshot" };
  const description = [
    entry?.text,
    entry?.term === undefined ? undefined : `term ${entry.term}`,
    meanings[state],
  ].filter((part) => part !== undefined).join(", ");
  return (
    <span
      class="log-entry"
      role="img"
      aria-label={description}
      title={description}
      data-state={state}
      data-marked={isMarked || undefined}
      data-long={(entry?.label.length ?? 0) > SHORT_LABEL || undefined}
    >
      <span>{entry?.label}</span>
      {showsTerm && entry?.term !== undefined && <small>t{entry.term}</small>}
    </span>
  );
}

/** The longest label that is drawn in the larger font, in characters. */
const SHORT_LABEL = 3;
