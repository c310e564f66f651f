/**
 * A collapsible table with a chart's data, for screen readers and for copying.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import { useState } from "preact/hooks";

/** The maximum number of rows that are rendered. */
const MAX_ROWS = 500;

export function DataTable({ columns, count, row }: {
  readonly columns: readonly string[];
  readonly count: number;
  /** Returns the cells of a row, one for each column. */
  readonly row: (at: number) => readonly ComponentChildren[];
}) {
  const [isOpen, open] = useState(false);
  const shown = isOpen ? Math.min(count, MAX_ROWS) : 0;
  return (
    <details
      class="behind"
      onToggle={(event) => open(event.currentTarget.open)}
    >
      <summary>Show as a table</summary>
      <table>
        <thead>
          <tr>
            {columns.map((name) => <th key={name} scope="col">{name}</th>)}
          </tr>
        </thead>
        <tbody>
          {Array.from(
            { length: shown },
            (_, at) => (
              <tr key={at}>
                {row(at).map((cell, i) => <td key={i}>{cell}</td>)}
              </tr>
            ),
          )}
        </tbody>
      </table>
      {count > MAX_ROWS && (
        <p class="small grey">
          Showing the first {MAX_ROWS} of {count} rows.
        </p>
      )}
    </details>
  );
}
