/**
 * Gives the importing thread a temporary store. In the user's `store/`, the runs
 * of tests would move `latest`, and `clean` would keep them instead of the user's.
 *
 * @module
 */
import { redirectStore } from "@glomers/store";
import { lastingFolder } from "./files.ts";

let folder: string | undefined;

redirectStore(() => `${folder ??= lastingFolder()}/store`);
