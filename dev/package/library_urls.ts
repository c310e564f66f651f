/**
 * Locates the package's libraries at run time, from a bundle in `dist/bin/`.
 *
 * @module
 */
import manifest from "../../package.json" with { type: "json" };

/** The URL of each library by its name, such as `glomers/custom`. */
export const libraryUrls: ReadonlyMap<string, string> = new Map(
  Object.entries(manifest.exports).flatMap(([path, files]) => {
    if (typeof files === "string") return [];
    const { href } = new URL(`../../${files.default}`, import.meta.url);
    return [[path.replace(".", manifest.name), href]];
  }),
);
