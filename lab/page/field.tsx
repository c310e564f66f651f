/**
 * A field whose text counts once it is left, or at Enter.
 *
 * @module
 */
import { useRef } from "preact/hooks";

interface Props {
  readonly id: string;
  readonly type: "text" | "number";
  readonly value: string | number;
  readonly placeholder?: string;
  readonly min?: number;
  readonly max?: number;
  readonly step?: "any";
  readonly take: (input: HTMLInputElement) => void;
}

/** What is being typed stays when the page is drawn again, as after each run. */
export function Field({ value, take, ...attributes }: Props) {
  const typed = useRef<string>();
  return (
    <input
      {...attributes}
      value={typed.current ?? value}
      onInput={({ currentTarget }) => typed.current = currentTarget.value}
      onBlur={() => typed.current = undefined}
      onChange={({ currentTarget }) => {
        typed.current = undefined;
        take(currentTarget);
      }}
    />
  );
}
