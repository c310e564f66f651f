/** The icon for passed stages and saved code. @module */

export const Tick = () => (
  <svg class="tick-icon" viewBox="0 0 12 12" aria-hidden="true">
    <path d="M1.5 6.5l3 3 6-7" />
  </svg>
);
