/** A row of buttons for choosing one of several options. @module */
import { type ComponentChildren } from "preact";

export function OneOf<T extends string | undefined>(
  { label, all, now, choose }: {
    /** The name of the group, for screen readers. */
    readonly label: string;
    readonly all: readonly (readonly [value: T, text: ComponentChildren])[];
    readonly now: T;
    readonly choose: (value: NoInfer<T>) => void;
  },
) {
  return (
    <span class="choice" role="group" aria-label={label}>
      {all.map(([value, text]) => (
        <button
          key={value ?? ""}
          type="button"
          aria-pressed={value === now}
          onClick={() => choose(value)}
        >
          {text}
        </button>
      ))}
    </span>
  );
}
