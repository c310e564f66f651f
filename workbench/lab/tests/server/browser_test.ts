import assert from "node:assert/strict";
import { openInBrowser } from "../../server/browser.ts";

const ADDRESS = "about:blank";

Deno.test("browser: a missing opener is reported and does not throw", async () => {
  assert.equal(await openInBrowser(ADDRESS, ["no-such-opener"]), false);
});
