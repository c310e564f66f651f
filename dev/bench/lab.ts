/**
 * Measures how long a learner waits in the lab, the project's browser app.
 *
 * @module
 */
import { CHROMIUM, launch, Site, skipped } from "@glomers/test-support/browser";
import { editorRows } from "./editor.ts";
import { checkRows } from "./exercise_check.ts";
import { type Row } from "./row.ts";

export async function* rows(): AsyncGenerator<Row> {
  if (CHROMIUM === undefined) {
    return console.error(skipped("the lab is not measured"));
  }
  await using site = new Site();
  await using browser = await launch();
  yield* editorRows(browser);
  yield* checkRows(browser, site);
}
