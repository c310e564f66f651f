/** Tests the log picture in the browser. */
import assert from "node:assert/strict";
import {
  findLowContrastText,
  seek,
  testRun,
} from "@glomers/test-support/browser";
import { needs } from "@glomers/test-support";

testRun(
  "log picture: the logs follow the playhead and fit on a phone",
  "-w kafka --program lessons/kafka/1_each_its_own.ts --node-count 3 " +
    "--rate 10 --time-limit 5 --latency 10 --seed log/1",
  async (page) => {
    const picture = page.locator(".log-picture");
    const callout = picture.locator("[data-callout=conflict]");
    await seek(page, 0.15);
    await callout.waitFor();
    assert.equal(await picture.getByRole("rowheader").count(), 3);
    assert.equal(await picture.locator("canvas").count(), 1);
    const lowContrast = await findLowContrastText(page);
    assert.deepEqual(lowContrast, []);

    await page.setViewportSize({ width: 356, height: 800 });
    await picture.locator("canvas").waitFor({ state: "detached" });
    const row = picture.locator("[data-node=n1]");
    assert.equal(await row.getByRole("cell").count(), 5);
    await row.getByRole("button", { name: "kill n1" }).click();
    await seek(page, 0.25);
    await picture.locator("[data-node=n1][data-status=down]").waitFor();
  },
  needs("slow"),
);
