/**
 * A compact grid with one mark for each seed of a stage.
 *
 * @module
 */
import { type SeedResult } from "@glomers/search/exercises";

const MIN_COLUMNS = 25;
const MAX_ROWS = 4;

export function SeedDots({ count, seeds = [], selected, show }: {
  readonly count: number;
  readonly seeds?: readonly SeedResult[];
  readonly selected?: string;
  readonly show: (seed: string) => void;
}) {
  const columns = Math.max(MIN_COLUMNS, Math.ceil(count / MAX_ROWS));
  const moves: Readonly<Record<string, number | undefined>> = {
    ArrowLeft: -1,
    ArrowRight: 1,
    ArrowUp: -columns,
    ArrowDown: columns,
  };
  // The grid is a single tab stop, within which the arrow keys move.
  const tabStop = Math.max(0, seeds.findIndex(({ seed }) => seed === selected));
  return (
    <div
      class="seed-dots"
      role="group"
      aria-label="Runs"
      style={{ "--columns": columns }}
    >
      {Array.from({ length: count }, (_, i) => {
        const result = seeds.at(i);
        if (result === undefined || result.status === "pending") {
          return <span key={i} />;
        }
        const { seed, status } = result;
        return (
          <button
            key={i}
            type="button"
            class={status}
            title={`Seed ${seed} ${status}`}
            aria-pressed={seed === selected}
            tabIndex={i === tabStop ? 0 : -1}
            onClick={() => show(seed)}
            onKeyDown={(event) => {
              const move = moves[event.key];
              if (move === undefined) return;
              event.preventDefault();
              const to = event.currentTarget.parentElement?.children[i + move];
              if (to instanceof HTMLElement) to.focus();
            }}
          />
        );
      })}
    </div>
  );
}
