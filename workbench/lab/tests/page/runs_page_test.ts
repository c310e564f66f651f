/** Browser test of the list of stored runs. */
import assert from "node:assert/strict";
import { createLabHandler, type Handler } from "../../server/server.ts";
import {
  findLowContrastText,
  show,
  testPage,
} from "@glomers/test-support/browser";
import {
  maelstromRunFiles,
  withStore,
  WORKBENCH_RUN,
  workbenchRunFiles,
} from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

testPage(
  "runs: the list shows each run's verdict and program, and can filter and delete runs",
  () =>
    withStore(
      { ...workbenchRunFiles(), ...maelstromRunFiles() },
      async (store) => {
        let lab: Handler | undefined;
        const server: Deno.HttpServer<Deno.NetAddr> = Deno.serve(
          { hostname: "127.0.0.1", port: 0, onListen: () => {} },
          (request) =>
            (lab ??= createLabHandler(store, server.addr.port))(request),
        );
        try {
          await using shown = await show(
            new URL(`http://127.0.0.1:${server.addr.port}/`),
          );
          const { page, problems } = shown;
          const rows = page.getByRole("listitem");
          const echoRow = rows.filter({ hasText: "my_echo.ts" });
          assert.equal(await echoRow.getAttribute("data-verdict"), "valid");
          assert.equal(await rows.count(), 2);
          assert.deepEqual(await findLowContrastText(page), []);
          await page.getByRole("button", { name: "1 failed" }).click();
          await echoRow.waitFor({ state: "detached" });
          await page.getByRole("button", { name: "show all" }).click();
          await page.getByRole("searchbox", { name: "Find" }).fill("my_echo");
          await rows.filter({ hasNotText: "my_echo" }).waitFor({
            state: "detached",
          });
          await echoRow.getByRole("button", { name: /^Delete/ }).press("Enter");
          await echoRow.getByRole("button", { name: "Delete permanently" })
            .click();
          await echoRow.waitFor({ state: "detached" });
          assert.throws(() => Deno.statSync(`${store}/${WORKBENCH_RUN}`));
          assert.deepEqual(problems, []);
        } finally {
          await server.shutdown();
        }
      },
    ),
  needs("slow"),
);
