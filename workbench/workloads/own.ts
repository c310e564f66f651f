/**
 * The API for custom workloads. See docs/extending.md.
 *
 * @module
 */
export * from "@glomers/cluster/custom";
