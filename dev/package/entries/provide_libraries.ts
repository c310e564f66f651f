/**
 * Lets users' modules import the package's libraries, even if no `package.json`
 * lists the package, and lets Node.js import TypeScript.
 *
 * @module
 */
import module from "node:module";
import { beforeFirstImport } from "@glomers/cluster/import-hooks";
import { libraryUrls } from "../library_urls.ts";

if ("Deno" in globalThis) {
  module.registerHooks({
    resolve(specifier, context, next) {
      const url = libraryUrls.get(specifier);
      if (url === undefined) return next(specifier, context);
      return { url, shortCircuit: true };
    },
    // Without a load hook, Deno resolves static imports by itself.
    load: (url, context, next) => next(url, context),
  });
} else {
  // These hooks start a thread, so they are registered only on demand.
  beforeFirstImport(() =>
    module.register("./typescript_hooks.js", import.meta.url)
  );
}
