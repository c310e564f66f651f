/**
 * Builds the `glomers` package in `dist/`. With the argument `checkers`, builds
 * the package that has only the checkers in `npm/`.
 *
 * @module
 */
import { resolve } from "node:path";
import { buildCheckers } from "./build_checkers.ts";
import { buildGlomers } from "./build_glomers.ts";

if (Deno.args[0] === "checkers") {
  buildCheckers(resolve("npm"));
  console.log("The package is in npm/. To pack it: cd npm && npm pack");
} else {
  buildGlomers();
}
