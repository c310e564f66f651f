/**
 * Maps the names of broken nodes to their keys in `dev/tests/corpus/data/`.
 *
 * A key is normally derived from the node's name. The nodes listed here were
 * renamed after their results were recorded, so they keep their original keys.
 *
 * @module
 */
// cspell:ignore acknowledgement

const FROZEN_KEYS: Readonly<Partial<Record<string, string>>> = {
  "echo truncates the payload": "echo_that_shortens",
  "echo returns the previous payload": "echo_that_is_one_late",
  "IDs come from the clock": "ids_by_the_clock",
  "random IDs are too short": "ids_by_chance_too_short",
  "IDs restart from 0 in each incarnation": "ids_counted_from_0_in_each_life",
  "values are sent only once under message loss": "a_value_told_once_and_lost",
  "values are sent only once during a partition":
    "a_value_told_once_into_a_partition",
  "values are never sent to peers": "a_value_told_nobody",
  "duplicate values are stored twice":
    "a_value_that_comes_twice_and_stays_twice",
  "one node never receives values": "a_node_that_nobody_tells",
  "reads return a value that no client sent": "a_value_that_nobody_sent",
  "one node never receives set elements": "a_set_that_nobody_tells_one_node_of",
  "values are forgotten after a while":
    "values_that_are_forgotten_after_a_while",
  "set elements are not replicated": "a_set_that_each_node_keeps_to_itself",
  "a set contains duplicates": "a_set_with_repetitions",
  "a counter adds twice when a reply is lost":
    "a_counter_that_adds_again_when_the_answer_is_lost",
  "a counter sends updates only once during a partition":
    "a_counter_that_tells_once_into_a_partition",
  "a counter is lost when its node is killed":
    "a_counter_that_dies_with_its_node",
  "a counter is not replicated": "a_counter_that_tells_nobody",
  "a counter reads stale values from seq-kv":
    "a_counter_that_reads_stale_values_from_seq-kv",
  "a counter only increases": "a_counter_that_only_goes_up",
  "a kill loses acknowledged messages that are buffered in memory":
    "what_is_acknowledged_waits_in_memory_and_a_kill_comes",
  "the newest message stays hidden until the next send":
    "the_newest_message_stays_hidden_until_there_is_another",
  "a send is retried after a timeout":
    "a_send_without_an_answer_is_tried_again",
  "a rejected send takes effect": "a_send_is_refused_but_happens",
  "large polls omit messages at odd offsets":
    "polls_leave_out_messages_at_odd_offsets_when_there_are_many",
  "polls start one offset too early": "polls_begin_one_too_early",
  "every sent message counts as committed":
    "whatever_was_sent_counts_as_committed",
  "polls never return one offset of each log":
    "one_offset_of_each_log_is_in_no_poll",
  "a full page omits its last message":
    "the_last_message_of_a_full_page_is_not_in_it",
  "a client that is more than a page behind gets the newest page":
    "who_is_more_than_a_page_behind_gets_the_newest_page",
  "a client that is more than a page behind gets no messages":
    "who_is_more_than_a_page_behind_gets_nothing",
  "a log eventually loses its newest messages":
    "a_log_shrinks_in_the_end_its_newest_messages_are_gone",
  "one node never returns messages from other nodes":
    "one_node_shows_nothing_of_the_others",
  "commits are discarded": "no_commit_is_kept",
  "commits are discarded and every key reports its first offset":
    "no_commit_is_kept_and_each_key_is_said_to_be_at_its_beginning",
  "a kill loses commits that were acknowledged before being written":
    "commits_are_acknowledged_while_they_are_being_written_and_a_kill_comes",
  "a kill loses commits that are buffered in memory":
    "commits_wait_in_their_node_s_memory_and_a_kill_comes",
  "committed offsets stay on their node when convergence is required":
    "committed_offsets_stay_on_their_node_and_convergence_is_asked_for",
  "the latest commit overwrites a higher offset":
    "committed_offsets_go_back_to_the_last_that_was_committed",
  "committed offsets decrease when convergence is required":
    "committed_offsets_go_back_and_convergence_is_asked_for",
  "lost writes: a last-write-wins store":
    "lost_writes_a_store_where_the_last_writer_wins",
  "split brain: each node has its own store":
    "split_brain_each_node_has_a_store_of_its_own",
  "a read cache": "a_cache_of_what_was_read",
  "a non-atomic compare-and-set":
    "a_compare-and-set_that_compares_first_and_sets_then",
  "an acknowledgment before the write": "an_acknowledgement_before_the_write",
};

/** Returns the name under which the corpus records a broken node. */
export function frozenKey(name: string): string {
  return FROZEN_KEYS[name] ?? name;
}
