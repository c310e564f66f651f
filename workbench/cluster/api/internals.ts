/**
 * The parts that only benchmarks, maintainers' tools and the tests of other
 * packages use.
 *
 * @module
 */
export { TimeQueue } from "../clock/scheduler.ts";
export { SimulatedDisk } from "../disk/simulated_disk.ts";
export { commandOnPage } from "../flags/replay_command.ts";
export { faultCycles } from "../nemeses/by_name.ts";
export { type Victim } from "../nemeses/nemesis.ts";
export { MAX_HOLD } from "../network/network.ts";
export { createServices } from "../network/services.ts";
export { StoredValues } from "../network/stored_values.ts";
export { parseScheduleStep, type ScheduleStep } from "../schedule_steps.ts";
export { type Published, quote } from "../workloads/published.ts";
export { freshSeed } from "@glomers/common/random";
