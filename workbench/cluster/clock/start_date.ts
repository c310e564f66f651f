/**
 * The date that simulated nodes see.
 *
 * @module
 */

/** The date at the start of every simulated run, in ms since 1970. */
export const START_DATE: number = Date.UTC(2024, 0, 1);
