/**
 * Node programs with deliberate bugs, and the runs that expose them.
 *
 * @module
 */
export { brokenBasicNodes } from "../broken/basic_nodes.ts";
export {
  brokenKafkaNodes,
  localCommits,
  longLogFlags,
} from "../broken/kafka_cases.ts";
export { forgetsMessages, node, type Pair } from "../broken/kafka_nodes.ts";
export { brokenLinKvNodes, singleNodeStore } from "../broken/lin_kv_nodes.ts";
export { brokenNodesOf, type Workload } from "../broken/txn_cases.ts";
export { oneRegister, scalars, torn } from "../broken/txn_nodes.ts";
export { default as durableSet } from "../nodes/durable_set.ts";
export { default as forgetful } from "../nodes/forgetful.ts";
export { proxy } from "../nodes/lin_kv_proxy.ts";
export { default as membersProgram, members } from "../nodes/members.ts";
export { pythonNode } from "../nodes/python_node.ts";
export { type Behavior, wasmNode } from "../nodes/wasm_node.ts";
