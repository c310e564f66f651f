/**
 * The solutions, for the tests and benchmarks that run them.
 *
 * @module
 */
export { default as broadcast } from "../broadcast.ts";
export { default as counter } from "../counter.ts";
export { default as echo } from "../echo.ts";
export { default as kafka } from "../kafka.ts";
export { default as txn } from "../txn.ts";
export { default as uniqueIds } from "../unique_ids.ts";
export { default as gSet } from "../beyond/g_set.ts";
export { default as linKv } from "../beyond/lin_kv.ts";
export { default as listAppend } from "../beyond/list_append.ts";
