/**
 * Verifies findings against the raw history and journal.
 *
 * @module
 */
export {
  assertVerified,
  describeFindings,
  findingTypes,
  firstVerified,
  formatCases,
} from "../evidence/findings.ts";
export {
  formatProblem,
  type Problem,
  type Rule,
  verifyFindings,
} from "../evidence/verify.ts";
export { verifyExplanation } from "../evidence/explanations/verify.ts";
export { verifyBackbone } from "../evidence/explanations/backbone.ts";
