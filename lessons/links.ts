/**
 * The lesson steps that explain the causes of failed runs.
 *
 * @module
 */

/** A step for each cause. A key is a cause's `type`, or `type/variant`. */
type Links = Readonly<Record<string, string>>;

const values: Links = {
  "never-sent/no-messages": "broadcast/1_tell_all",
  "never-repeated": "broadcast/2_until_heard",
  "forgotten": "broadcast/3_compare_notes",
};

/** The causes that any program with a key-value store can have. */
const stores: Links = {
  "lost-update": "counter/1_read_then_write",
  "acknowledged-early": "counter/2_compare_and_set",
  "cas-not-retried": "counter/2_compare_and_set",
};

const counters: Links = {
  ...stores,
  "old-answer": "counter/2_compare_and_set",
  "done-twice": "counter/3_write_before_read",
  "overtaken": "counter/4_one_key_each",
};

/** The links for each workload. */
export const links: Readonly<Record<string, Links>> = {
  "broadcast": values,
  "g-set": values,
  "g-counter": counters,
  "pn-counter": counters,
  "txn-list-append": stores,
  "txn-rw-register": stores,
  "unique-ids": {
    ...stores,
    "forgotten": "unique_ids/2_name_and_count",
    "id-constant": "unique_ids/2_name_and_count",
    "id-from-client": "unique_ids/2_name_and_count",
    "id-from-msg-id": "unique_ids/2_name_and_count",
    "id-wraps": "unique_ids/2_name_and_count",
    "same-everywhere": "unique_ids/2_name_and_count",
    "same-tick": "unique_ids/2_name_and_count",
    "same-tick/one-millisecond": "unique_ids/3_name_and_time",
    "clock-jumped": "unique_ids/3_name_and_time",
  },
  "kafka": {
    ...stores,
    "no-replication": "kafka/1_each_its_own",
    "same-everywhere": "kafka/1_each_its_own",
    "forgotten": "kafka/2_one_node_for_all",
    "done-twice/two-keys": "kafka/3_a_key_for_each_message",
    "done-twice/repeated-request": "kafka/4_one_log_of_all",
  },
};

/** Returns the step that explains a cause, such as `broadcast/1_tell_all`. */
export const lessonFor = (
  workload: string,
  cause: string,
): string | undefined => links[workload]?.[cause];
