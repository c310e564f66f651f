/**
 * The header and navigation bar at the top of every screen.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import { isInLab } from "./current_programs.ts";

export type Screen =
  | "start"
  | "lessons"
  | "exercises"
  | "program"
  | "simulate"
  | "runs";

/**
 * The URL and title of each screen in the navigation bar. The list of runs is
 * not included because it is a separate page.
 */
const places: readonly (readonly [Screen, string, string])[] = [
  ["lessons", "#lesson", "Lessons"],
  ["exercises", "#exercises", "Exercises"],
  ["program", "#program", "Program"],
  ["simulate", "#simulate", "Simulate"],
];

export function Frame({ now, lab = "", showKeys, children }: {
  readonly now: Screen;
  /** The URL of the lab, relative to the current page. */
  readonly lab?: string;
  /**
   * Opens the list of keyboard shortcuts. Omitted on pages that have no
   * shortcuts.
   */
  readonly showKeys?: () => void;
  /** The progress indicator of the current run. */
  readonly children?: ComponentChildren;
}) {
  return (
    <header class="frame">
      <a
        class="name"
        href={`${lab}#`}
        aria-label="Gossip Glomers, start screen"
      >
        <Logo />
        <span>Gossip Glomers</span>
      </a>
      <nav aria-label="Main">
        {places.map(([screen, address, title]) => (
          <a
            key={screen}
            href={lab + address}
            aria-current={screen === now ? "page" : undefined}
          >
            {title}
          </a>
        ))}
        {isInLab && (
          <a href="/" aria-current={now === "runs" ? "page" : undefined}>
            Runs
          </a>
        )}
      </nav>
      {children}
      {showKeys && (
        <button type="button" class="keys-for" onClick={showKeys}>
          Keys: ?
        </button>
      )}
    </header>
  );
}

/** The logo: five nodes, one of which is highlighted. */
const Logo = () => (
  <svg viewBox="-12 -12 24 24" width="24" height="24" aria-hidden="true">
    <path
      d="M0-8.5 5 6.9-8.1-2.6H8.1L-5 6.9z"
      fill="none"
      stroke="currentColor"
      opacity={0.55}
    />
    {[[0, -8.5], [8.1, -2.6], [5, 6.9], [-5, 6.9]].map(([x, y]) => (
      <circle key={x} cx={x} cy={y} r="3" fill="currentColor" />
    ))}
    <circle
      cx={-8.1}
      cy={-2.6}
      r={3}
      fill="var(--value)"
      stroke="currentColor"
    />
  </svg>
);
