/**
 * The lessons' programs that other packages run.
 *
 * @module
 */
export { default as tellAll } from "./broadcast/1_tell_all.ts";
export { default as untilHeard } from "./broadcast/2_until_heard.ts";
export { default as compareNotes } from "./broadcast/3_compare_notes.ts";
export { default as oneRoot } from "./broadcast/5_one_root.ts";
export { default as readThenWrite } from "./counter/1_read_then_write.ts";
export { default as compareAndSet } from "./counter/2_compare_and_set.ts";
export { default as oneKeyEach } from "./counter/4_one_key_each.ts";
export { default as noAnswer } from "./echo/1_no_answer.ts";
export { default as eachItsOwn } from "./kafka/1_each_its_own.ts";
export { default as oneNodeForAll } from "./kafka/2_one_node_for_all.ts";
export { default as oneLogOfAll } from "./kafka/4_one_log_of_all.ts";
