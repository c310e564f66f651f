/**
 * The work of a worker process: loading a program and running its seeds.
 *
 * @module
 */
export { loadProgramFile } from "../program/program_file.ts";
export { SeedWorker } from "../job/perform_job.ts";
export { work } from "../seed_worker.ts";
