/**
 * What else can be done to a node, a link or a message.
 *
 * @module
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { within } from "../../../viewer/ring/layout.ts";
import { type Deed, type Offer } from "../../run/fault_actions.ts";

export function Menu({ offers, x, y, choose }: {
  readonly offers: readonly Offer[];
  /** Where it was asked for, in the cluster. */
  readonly x: number;
  readonly y: number;
  /** Undefined: nothing. */
  readonly choose: (deed: Deed | undefined) => void;
}) {
  const ref = useRef<HTMLUListElement>(null);
  // Near an edge it opens inwards.
  useLayoutEffect(() => {
    const menu = ref.current;
    const room = menu?.offsetParent;
    if (!menu || !room) return;
    menu.style.left = `${within(x, 0, room.clientWidth - menu.offsetWidth)}px`;
    menu.style.top = `${within(y, 0, room.clientHeight - menu.offsetHeight)}px`;
  }, [x, y, offers]);
  // Before the next key is pressed.
  useLayoutEffect(() => {
    const before = document.activeElement;
    ref.current?.querySelector("button")?.focus();
    return () => {
      if (before instanceof HTMLElement) before.focus({ preventScroll: true });
    };
  }, []);
  const move = (by: number) => {
    const all = [...ref.current?.querySelectorAll("button") ?? []];
    const at = all.findIndex((it) => it === document.activeElement);
    all[(at + by + all.length) % all.length]?.focus();
  };
  return (
    <ul
      ref={ref}
      class="menu"
      role="menu"
      aria-label="Inject a fault"
      onKeyDown={(event) => {
        const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
        if (by === undefined && event.key !== "Escape") return;
        event.preventDefault();
        event.stopPropagation();
        if (by === undefined) choose(undefined);
        else move(by);
      }}
      onFocusOut={({ relatedTarget }) => {
        const isInside = relatedTarget instanceof Node &&
          ref.current?.contains(relatedTarget);
        if (!isInside) choose(undefined);
      }}
    >
      {offers.map(({ says, deed }) => (
        <li key={says} role="none">
          <button type="button" role="menuitem" onClick={() => choose(deed)}>
            {says}
          </button>
        </li>
      ))}
    </ul>
  );
}
