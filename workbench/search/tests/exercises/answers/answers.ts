/**
 * Lists typical answers to the stages, and what the check must conclude.
 *
 * @module
 */
import { type Figures } from "@glomers/maelstrom/exercises";
import { type Program } from "@glomers/maelstrom";
import { programAt } from "../runner.ts";
import * as broadcast from "./broadcast.ts";
import * as kafka from "./kafka.ts";
import * as small from "./small.ts";

export interface Answer {
  readonly stages: readonly string[];
  readonly name: string;
  readonly program: Program;
}

/** An answer that exceeds limits, or in whose runs an anomaly occurs. */
export type WrongAnswer =
  & Answer
  & (
    | { readonly anomaly: RegExp }
    | { readonly exceeded: readonly (keyof Figures)[] }
  );

async function lesson(path: string): Promise<Omit<Answer, "stages">> {
  return { name: path, program: await programAt(`lessons/${path}.ts`) };
}

export const correctAnswers: readonly Answer[] = [
  { stages: ["2"], ...await lesson("unique_ids/2_name_and_count") },
  { stages: ["3a"], ...await lesson("broadcast/your_own") },
  { stages: ["3b"], ...await lesson("broadcast/1_tell_all") },
  { stages: ["3c"], ...await lesson("broadcast/2_until_heard") },
  {
    stages: ["3b", "3c"],
    name: "flood the grid until acknowledged",
    program: broadcast.floodGrid(Infinity),
  },
  {
    stages: ["3b", "3c"],
    name: "gossip all values every second",
    program: broadcast.gossipEverything(1000),
  },
  {
    stages: ["3c", "3d"],
    name: "relay through a hub",
    program: broadcast.relayThroughHub,
  },
  {
    stages: ["3e"],
    name: "batch through a hub",
    program: broadcast.batchThroughHub(500),
  },
  {
    stages: ["3c"],
    name: "reply when all peers have the value",
    program: broadcast.waitForPeers,
  },
  { stages: ["4"], ...await lesson("counter/3_write_before_read") },
  { stages: ["4"], ...await lesson("counter/4_one_key_each") },
  { stages: ["5a"], ...await lesson("kafka/1_each_its_own") },
  {
    stages: ["5b", "5c"],
    name: "append with cas",
    program: kafka.appendWithCas,
  },
  { stages: ["5c"], ...await lesson("kafka/2_one_node_for_all") },
  { stages: ["6a"], ...await lesson("txn/your_own") },
  {
    stages: ["6b"],
    name: "replicate every write",
    program: small.replicate("every write"),
  },
  {
    stages: ["6b", "6c"],
    name: "replicate the final writes",
    program: small.replicate("final writes"),
  },
];

export const wrongAnswers: readonly WrongAnswer[] = [
  { stages: ["1"], ...await lesson("echo/your_own"), anomaly: /wrong/ },
  { stages: ["1"], ...await lesson("echo/1_no_answer"), anomaly: /wrong/ },
  {
    stages: ["2"],
    ...await lesson("unique_ids/1_count"),
    anomaly: /duplicated/,
  },
  {
    stages: ["2"],
    ...await lesson("unique_ids/4_ask_one"),
    anomaly: /unavailable/,
  },
  {
    stages: ["2"],
    name: "node name and millisecond",
    program: small.nameAndMillisecond,
    anomaly: /duplicated/,
  },
  {
    stages: ["3b"],
    ...await lesson("broadcast/your_own"),
    anomaly: /lost|missing/,
  },
  {
    stages: ["3c"],
    ...await lesson("broadcast/1_tell_all"),
    anomaly: /lost|missing/,
  },
  {
    stages: ["3c"],
    name: "retry five times",
    program: broadcast.floodGrid(5),
    anomaly: /lost|missing/,
  },
  {
    stages: ["3c"],
    name: "retry for ten seconds",
    program: broadcast.retryFor(10),
    anomaly: /lost|missing/,
  },
  {
    stages: ["3c"],
    name: "retry for 15 seconds",
    program: broadcast.retryFor(15),
    anomaly: /lost|missing/,
  },
  {
    stages: ["3d"],
    name: "flood the grid",
    program: broadcast.floodGrid(Infinity),
    exceeded: ["msgsPerOp", "median", "max"],
  },
  {
    stages: ["3d"],
    name: "batch through a hub",
    program: broadcast.batchThroughHub(500),
    exceeded: ["median", "max"],
  },
  {
    stages: ["3e"],
    name: "relay through a hub",
    program: broadcast.relayThroughHub,
    exceeded: ["msgsPerOp"],
  },
  { stages: ["4"], ...await lesson("counter/your_own"), anomaly: /wrong/ },
  {
    stages: ["4"],
    ...await lesson("counter/1_read_then_write"),
    anomaly: /wrong/,
  },
  {
    stages: ["4"],
    ...await lesson("counter/2_compare_and_set"),
    anomaly: /wrong/,
  },
  {
    stages: ["5a"],
    name: "poll after the offset",
    program: kafka.pollAfterOffset,
    anomaly: /start-skip/,
  },
  {
    stages: ["5b", "5c"],
    ...await lesson("kafka/1_each_its_own"),
    anomaly: /inconsistent-offsets/,
  },
  {
    stages: ["5b", "5c"],
    name: "append without cas",
    program: kafka.appendWithWrite,
    anomaly: /lost-write/,
  },
  {
    stages: ["6a"],
    name: "ignore the transaction's own writes",
    program: small.ignoreOwnWrites,
    anomaly: /internal/,
  },
  {
    stages: ["6a"],
    name: "store nothing",
    program: small.storeNothing,
    anomaly: /internal/,
  },
  {
    stages: ["6b", "6c"],
    ...await lesson("txn/1_one_node_decides"),
    anomaly: /unavailable/,
  },
  { stages: ["6b", "6c"], ...await lesson("txn/your_own"), anomaly: /diverge/ },
  {
    stages: ["6b", "6c"],
    ...await lesson("txn/3_whole_transactions"),
    anomaly: /diverge/,
  },
  {
    stages: ["6c"],
    name: "replicate every write",
    program: small.replicate("every write"),
    anomaly: /G1b/,
  },
];
