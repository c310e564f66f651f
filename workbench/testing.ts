/**
 * A simulated cluster for unit tests of node programs. See docs/library.md.
 *
 * @module
 */
export * from "@glomers/cluster/testing";
