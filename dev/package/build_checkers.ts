/**
 * Builds the checkers as an npm package, which contains one bundle for Node.js
 * and browsers, and its type declarations.
 *
 * @module
 */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { INSTALLATION } from "@glomers/bundles/installation";
import { bundleCheckers } from "./bundle_checkers.ts";
import { declareTypes } from "./declare_types.ts";
import { readManifest } from "./manifest.ts";

/**
 * Builds the package.
 *
 * @param folder the output folder, whose contents are replaced
 * @throws {Error} if the build fails
 */
export function buildCheckers(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  bundleCheckers(`${folder}/bundle.js`);
  declareTypes(["checkers/mod.ts"], `${folder}/types`);
  writeFileSync(
    `${folder}/package.json`,
    `${JSON.stringify(manifest(), null, 2)}\n`,
  );
  copyFileSync(`${INSTALLATION}LICENSE`, `${folder}/LICENSE`);
  copyFileSync(`${import.meta.dirname}/README.md`, `${folder}/README.md`);
}

function manifest(): object {
  const { version, license, engines } = readManifest();
  const types = "./types/checkers/mod.d.ts";
  const library = { types, default: "./bundle.js" };
  return {
    name: "gossip-glomers-checkers",
    version,
    description: "History checkers for linearizability, transactional " +
      "consistency, counters, sets and queues, similar to Knossos and Elle",
    keywords: ["jepsen", "linearizability", "serializability", "isolation"],
    license,
    type: "module",
    engines,
    exports: {
      ".": library,
      "./bundle.js": library,
      "./package.json": "./package.json",
    },
    types,
  };
}
