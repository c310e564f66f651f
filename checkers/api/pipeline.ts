/**
 * The steps between a file's records and a verdict, for callers that need to
 * inspect each step. Other callers use `check` from the main entry point.
 *
 * @module
 */
export {
  canonical,
  consistencyModelNames,
  friendly,
  ruledOut,
  weakerThan,
} from "../dependencies/consistency_models.ts";
export { looksKeyed } from "../linearizability/calls.ts";
export { checkers, knownModel } from "../models/by_name.ts";
export { type Checker, type ModelOptions } from "../models/definition.ts";
export { guessModel, SAMPLE_SIZE } from "../models/guess.ts";
export { type Inspection, inspectionOf } from "../models/inspection.ts";
export { models } from "../models/listing.ts";
export { countOutcomes, type OutcomeCounts } from "../models/outcome_counts.ts";
export {
  checkPrepared,
  normalizeFor,
  prepare,
  type Prepared,
} from "../models/pipeline.ts";
export {
  casRegister as casRegisterSchema,
  listAppend as listAppendSchema,
  rwRegister as rwRegisterSchema,
} from "../models/schemas.ts";
export { checkStandard } from "../models/standard_pipeline.ts";
export { Assumptions } from "../normalize/assumptions.ts";
export { asFlags, Mapping } from "../normalize/mapping.ts";
export { OUTCOME_WORDS } from "../normalize/outcome_words.ts";
export { eventsOf } from "../normalize/read_history.ts";
export { Decoder } from "../normalize/records/decoder.ts";
export {
  interpret,
  type Interpretation,
  type Recording,
} from "../normalize/records/interpret.ts";
export { fieldOf, type Parts } from "../normalize/records/parts.ts";
export { namesOf } from "../normalize/rules/function_names.ts";
export { type Schema } from "../normalize/schema.ts";
export { readStandard } from "../normalize/standard/read_standard.ts";
export { type StandardHistory } from "../normalize/standard/standard_registers.ts";
