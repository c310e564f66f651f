/**
 * Downloads the learner's project from the lab.
 *
 * @module
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { type Locator } from "playwright-core";
import { folderWith } from "../system/files.ts";
import { shell } from "../system/learner.ts";

/** A project in a temporary folder. */
interface DownloadedProject extends Disposable {
  readonly root: string;
  read(name: string): string;
}

/** Presses a button that downloads the project, and unpacks the archive. */
export async function downloadProject(
  button: Locator,
): Promise<DownloadedProject> {
  const [file] = await Promise.all([
    button.page().waitForEvent("download"),
    button.click(),
  ]);
  const folder = folderWith({});
  await file.saveAs(join(folder.path, file.suggestedFilename()));
  const { code, text } = await shell("unzip my-glomers.zip", folder.path);
  assert.equal(code, 0, text);
  const root = join(folder.path, "my-glomers");
  return {
    root,
    read: (name) => Deno.readTextFileSync(join(root, name)),
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}
