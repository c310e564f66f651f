/** The style sheets that reports and the lab share. @module */

/** The paths from the repository's root, in the order of the cascade. */
export const VIEWER_STYLE_SHEETS: readonly string[] = [
  "workbench/viewer/report/style.css",
  "workbench/viewer/report/stage.css",
  "workbench/viewer/pictures/log/log.css",
  "workbench/viewer/pictures/parts/parts.css",
  "workbench/viewer/pictures/counter/counter.css",
  "workbench/viewer/pictures/txn/txn.css",
  "workbench/viewer/variables/variables.css",
  "workbench/viewer/explanation/explanation.css",
];
