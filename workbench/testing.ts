/**
 * Simulates, fuzzes and unit-tests node programs inside a test runner. See
 * docs/test_runners.md.
 *
 * @module
 */
export * from "@glomers/search/testing";
