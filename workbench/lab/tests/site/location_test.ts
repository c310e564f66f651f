import assert from "node:assert/strict";
import { modulesBelow } from "@glomers/test-support/system";

const root = new URL("../../../../", import.meta.url);

// In the npm package, the lab's code is in a bundle at another depth.
Deno.test("lab: no module finds the project's files from its own location", () => {
  const modules = ["server/", "site/"]
    .flatMap((folder) => modulesBelow(`workbench/lab/${folder}`));
  assert.ok(modules.includes("workbench/lab/site/lab_page.ts"));
  const located = modules.filter((path) =>
    /import\.meta\.(url|dirname|filename)/
      .test(Deno.readTextFileSync(new URL(path, root)))
  );
  assert.deepEqual(located, []);
});
