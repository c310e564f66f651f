/** The style sheets that reports and the lab share. @module */

/** The paths from the repository's root, in the order of the cascade. */
export const VIEWER_STYLE_SHEETS: readonly string[] = [
  "viewer/report/style.css",
  "viewer/report/stage.css",
  "viewer/pictures/log/log.css",
  "viewer/pictures/parts/parts.css",
  "viewer/pictures/counter/counter.css",
  "viewer/pictures/txn/txn.css",
];
