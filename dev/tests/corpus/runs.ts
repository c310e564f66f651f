/**
 * The corpus cases for broken nodes and failing lesson programs.
 *
 * @module
 */
import { claimArguments, lessons } from "@glomers/lessons";
import { ErrorCode, type Program, RpcError } from "@glomers/maelstrom";
import {
  brokenBasicNodes,
  brokenKafkaNodes,
  brokenLinKvNodes,
  brokenNodesOf,
  scalars,
  singleNodeStore,
  type Workload,
} from "@glomers/test-support/nodes";
import { caseName } from "./case_name.ts";
import { frozenKey } from "./frozen_keys.ts";
import { type RunCase, runCase } from "@glomers/test-support/runs";

// These runs are shorter than those in dev/test_support/broken/, to keep the
// corpus quick. If a flag is repeated, the last value counts.
const BASIC_FLAGS = "--seed corpus --node-count 3 --time-limit 4";
const KAFKA_FLAGS = "-w kafka --seed broken --node-count 2 --concurrency 2n " +
  "--rate 100 --time-limit 2 --latency 2";
const LIN_KV_FLAGS = "-w lin-kv --seed broken --node-count 3 " +
  "--concurrency 4n --rate 100 --time-limit 3 --latency 10 " +
  "--latency-dist exponential --nemesis partition --nemesis-interval 2";
const TXN_FLAGS = "--seed test --node-count 3 --concurrency 4n --rate 500 " +
  "--key-count 4";

/** The cheapest flags that still make a log longer than a page. */
const ONE_LONG_LOG = "--key-count 1 --time-limit 7";

/** Further flags for cases that would be slow or miss their bug, by name. */
const OVERRIDES: Readonly<Record<string, string>> = {
  "kafka/a_send_without_an_answer_is_tried_again": "--time-limit 5",
  "kafka/one_offset_of_each_log_is_in_no_poll": ONE_LONG_LOG,
  "kafka/the_last_message_of_a_full_page_is_not_in_it": ONE_LONG_LOG,
  "kafka/who_is_more_than_a_page_behind_gets_the_newest_page": ONE_LONG_LOG,
  "kafka/who_is_more_than_a_page_behind_gets_nothing": ONE_LONG_LOG,
  "kafka/a_log_shrinks_in_the_end_its_newest_messages_are_gone": "--rate 20",
  "kafka/committed_offsets_go_back_and_convergence_is_asked_for": "--rate 40",
  "lin-kv/asynchronous_replication": "--time-limit 10",
  "lin-kv/an_acknowledgement_before_the_write": "--time-limit 10",
  "txn-list-append/fractured": "--time-limit 3",
  "txn-rw-register/fractured": "--time-limit 3",
};

function brokenNodeCase(
  ...[name, flags, load]: Parameters<typeof runCase>
): RunCase {
  // The recorded data also shows that the earlier schedule stays the same.
  return runCase(
    name,
    `--nemesis-schedule random ${flags} ${OVERRIDES[name] ?? ""}`,
    load,
  );
}

function transactionalCases(workload: Workload): RunCase[] {
  const nodes = brokenNodesOf(workload);
  // A node with several anomalies is listed once for each of them.
  const distinct = new Map(nodes.map((entry) => [entry.node, entry]));
  return [...distinct.values()].map(({ node, flags = "" }) =>
    brokenNodeCase(
      caseName(workload, node.name),
      `-w ${workload} ${TXN_FLAGS} ${flags} --time-limit 0.5`,
      node,
    )
  );
}

/** Returns a node that rejects all requests until a time, in ms. */
function rejectsUntil(end: number): Program {
  return (node) =>
    node.serve("echo", {
      echo({ echo }) {
        if (node.now() >= end) {
          return { type: "echo_ok", echo };
        }
        throw new RpcError(ErrorCode.temporarilyUnavailable, "try again");
      },
    });
}

/** A node that acknowledges every transaction and stores nothing. */
const storesNothing: Program = (node) =>
  node.serve("txn-rw-register", {
    txn: ({ txn }) => ({ type: "txn_ok", txn }),
  });

const RECOVERY_FLAGS = "-w echo --seed corpus --node-count 1 --rate 20 " +
  "--time-limit 10 --recovers-within 1";

/** Nodes that fail the checks for progress rather than those for safety. */
const unhelpfulNodeCases: readonly RunCase[] = [
  runCase("progress/stuck", RECOVERY_FLAGS, () => rejectsUntil(Infinity)),
  runCase("progress/late", RECOVERY_FLAGS, () => rejectsUntil(6000)),
  runCase(
    "progress/nothing_stored",
    `-w txn-rw-register ${TXN_FLAGS} --time-limit 1 ` +
      "--consistency-models read-committed",
    () => storesNothing,
  ),
];

export const brokenNodeCases: readonly RunCase[] = [
  ...brokenBasicNodes.map(({ name, flags, broken }) =>
    brokenNodeCase(
      caseName("basic", frozenKey(name)),
      `${BASIC_FLAGS} ${flags}`,
      () => broken,
    )
  ),
  ...Object.entries(brokenKafkaNodes).map(([name, { flags = "", program }]) =>
    brokenNodeCase(
      caseName("kafka", frozenKey(name)),
      `${KAFKA_FLAGS} ${flags}`,
      () => program,
    )
  ),
  ...Object.entries(brokenLinKvNodes).map(([name, program]) =>
    brokenNodeCase(
      caseName("lin-kv", frozenKey(name)),
      LIN_KV_FLAGS,
      () => program,
    )
  ),
  ...(["error 20", "null"] as const).map((reply) =>
    brokenNodeCase(
      caseName("lin-kv", `forgets after a kill and replies ${reply}`),
      `${LIN_KV_FLAGS} --seed forgets --nemesis kill --nemesis-interval 0.3`,
      () => singleNodeStore(reply),
    )
  ),
  ...transactionalCases("txn-list-append"),
  brokenNodeCase(
    "txn-list-append/scalars",
    `-w txn-list-append ${TXN_FLAGS} --time-limit 0.5`,
    scalars,
  ),
  ...transactionalCases("txn-rw-register"),
  ...unhelpfulNodeCases,
];

export const lessonCases: readonly RunCase[] = lessons.flatMap((lesson) =>
  lesson.steps.flatMap((step) => {
    const url = new URL(`../../../${step.program}`, import.meta.url);
    return step.claims.filter((claim) => "fails" in claim).map((claim, index) =>
      runCase(
        caseName("lessons", `${lesson.id} ${step.id} ${index + 1}`),
        claimArguments(step, claim).slice(2).join(" "),
        async () => (await import(url.href)).default,
      )
    );
  })
);
