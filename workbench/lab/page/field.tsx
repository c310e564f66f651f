/**
 * An input field that commits its value on blur or Enter.
 *
 * @module
 */
import { useRef } from "preact/hooks";

interface Props {
  readonly id: string;
  readonly type: "text" | "number";
  readonly value: string | number;
  readonly placeholder?: string;
  readonly step?: "any";
  readonly take: (input: HTMLInputElement) => void;
}

/**
 * Renders an input that keeps the user's uncommitted text when the page
 * rerenders after a run.
 */
export function Field({ type, value, take, ...attributes }: Props) {
  const typed = useRef<string | undefined>(undefined);
  return (
    <input
      {...attributes}
      // Preact's types pair each type of input with its roles, and refuse a union.
      type={type as "text"}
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
