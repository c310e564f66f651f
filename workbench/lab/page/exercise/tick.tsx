/** The icons for passed stages and saved code. @module */
import { type Level } from "@glomers/search/exercises";

export const Tick = () => (
  <svg class="tick-icon" viewBox="0 0 12 12" aria-hidden="true">
    <path d="M1.5 6.5l3 3 6-7" />
  </svg>
);

/** Renders a tick for a full pass, or a half-filled circle for fly.io's level. */
export const LevelMark = ({ level }: { readonly level?: Level }) =>
  level === "strict"
    ? <Tick />
    : (
      <svg class="tick-icon" viewBox="0 0 12 12" aria-hidden="true">
        <circle cx="6" cy="6" r="5" stroke-width="1.5" />
        <path d="M6 1a5 5 0 0 0 0 10z" fill="currentColor" stroke="none" />
      </svg>
    );
