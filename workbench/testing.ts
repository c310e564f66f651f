/**
 * Simulates, fuzzes and unit-tests node programs inside a test runner. See
 * docs/library.md.
 *
 * @module
 */
export * from "@glomers/search/testing";
