// Node.js needs hooks to import a workload that is written in TypeScript.
if (!("Deno" in globalThis)) await import("./provide_libraries.ts");
await import("@glomers/search/search-thread");
