/**
 * The module that `deno test` runs when no files are named. With all permissions
 * it registers every test. Otherwise it runs the tests that need no permission
 * and reports the others as ignored.
 *
 * @module
 */
import { findTestFiles } from "../dev/test_support/runner/list_tests.ts";
import { testFiles } from "../dev/test_support/runner/test_files.ts";
import {
  hasAllPermissions,
  registerWithoutPermissions,
} from "../dev/test_support/runner/without_permissions.ts";

const REQUIRED_VERSION = "2.9";

const { deno: version } = Deno.version;
if (version.localeCompare(REQUIRED_VERSION, "en", { numeric: true }) < 0) {
  throw new Error(
    `The tests require Deno ${REQUIRED_VERSION} or later, but this is Deno ` +
      `${version}. Run ./run.sh deno test, which downloads a newer version.`,
  );
}

if (hasAllPermissions) {
  for (const path of findTestFiles()) {
    await import(new URL(`../${path}`, import.meta.url).href);
  }
} else {
  await registerWithoutPermissions(testFiles);
}
