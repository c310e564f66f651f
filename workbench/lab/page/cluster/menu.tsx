/**
 * The context menu that lists the faults available for a node, link or message.
 *
 * @module
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { clamp } from "@glomers/viewer/playback";
import { type FaultAction, type Offer } from "../../run/fault_actions.ts";

export function Menu({ offers, x, y, choose }: {
  readonly offers: readonly Offer[];
  /**
   * The position at which the menu was opened, relative to the cluster panel.
   */
  readonly x: number;
  readonly y: number;
  /**
   * Called with the chosen action, or with `undefined` if the menu is
   * dismissed.
   */
  readonly choose: (action: FaultAction | undefined) => void;
}) {
  const ref = useRef<HTMLUListElement>(null);
  // Keep the menu inside the panel.
  useLayoutEffect(() => {
    const menu = ref.current;
    const panel = menu?.offsetParent;
    if (!menu || !panel) return;
    menu.style.left = `${clamp(x, 0, panel.clientWidth - menu.offsetWidth)}px`;
    menu.style.top = `${clamp(y, 0, panel.clientHeight - menu.offsetHeight)}px`;
  }, [x, y, offers]);
  // Focus the menu in a layout effect, which runs immediately after rendering,
  // so that the menu receives the very next key press.
  useLayoutEffect(() => {
    const before = document.activeElement;
    ref.current?.querySelector("button")?.focus();
    return () => {
      if (before instanceof HTMLElement) before.focus({ preventScroll: true });
    };
  }, []);
  const move = (by: number) => {
    const buttons = [...ref.current?.querySelectorAll("button") ?? []];
    const at = buttons.findIndex((button) => button === document.activeElement);
    buttons[(at + by + buttons.length) % buttons.length]?.focus();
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
      {offers.map(({ label, action }) => (
        <li key={label} role="none">
          <button type="button" role="menuitem" onClick={() => choose(action)}>
            {label}
          </button>
        </li>
      ))}
    </ul>
  );
}
