/**
 * The right verdicts of earlier releases that were given up deliberately. An
 * entry can excuse an Unknown or a refusal, but never a wrong verdict.
 *
 * @module
 */
import { type AcceptedLoss } from "./differences.ts";

export const ACCEPTED_LOSSES: readonly AcceptedLoss[] = [];
