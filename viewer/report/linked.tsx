/**
 * A checker's sentence, whose operations are links.
 *
 * @module
 */
import { type RunDocument } from "../run/document.ts";
import { type Actions } from "./actions.ts";
import { unbroken } from "../ui/number_format.ts";

/** A sentence whose operations are links. */
export function Linked({ text, run, actions }: {
  readonly text: string;
  readonly run: RunDocument;
  readonly actions: Actions;
}) {
  const parts = unbroken(text).split(/(\b[Oo]p \d+\b)/);
  return parts.map((part, i) => {
    const [, index] = /^[Oo]p (\d+)$/.exec(part) ?? [];
    const at = index === undefined ? -1 : operationAt(run, Number(index));
    if (at < 0) return part;
    return (
      <button
        key={i}
        type="button"
        class="link"
        onClick={() => actions.show({ kind: "operation", at })}
      >
        {part}
      </button>
    );
  });
}

/** The operation that an event of the history begins or ends. */
function operationAt({ operations }: RunDocument, index: number): number {
  return operations.findIndex((it) =>
    it.index === index || it.completed === index
  );
}
