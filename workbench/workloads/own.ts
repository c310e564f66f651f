/**
 * The API for custom workloads. See docs/extending.md.
 *
 * @module
 */
export * from "../cluster/workloads/own.ts";
