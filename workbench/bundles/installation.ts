/**
 * Locates this installation of glomers, which is either a clone of the
 * repository or the npm package. The bundles of the commands replace this module
 * by its name, so it must never be imported by its path.
 *
 * @module
 */
import { fileURLToPath } from "node:url";

/**
 * The root folder of the installation. This module is two folders below the
 * root both in a clone and in the package's bundle.
 */
export const INSTALLATION: string = fileURLToPath(
  new URL("../../", import.meta.url),
);

/** Whether the installation is the npm package. */
export const IS_PACKAGE: boolean = import.meta.url.endsWith(".js");
