/**
 * All models by their names. Nothing here needs more than what the web has.
 *
 * @module
 */
import { checkKafka } from "../kafka/check.ts";
import { checkListAppend } from "../txn/list/list_append.ts";
import { prohibitedBy, type TxnOptions } from "../txn/result.ts";
import { consistencyModels } from "./consistency_models.ts";
import { initial } from "./initial_flag.ts";
import { type Judge, judge } from "./definition.ts";
import { objectJudges } from "./objects.ts";
import * as schemas from "./schemas.ts";
import { smallJudges } from "./simple_models.ts";
import { checkRwRegisterFromInitial } from "./transaction_starts.ts";

const ofTransactions = {
  flags: { "consistency-models": consistencyModels },
  // Only some models ask for an order that only clocks tell.
  needsRealTime(options: TxnOptions) {
    const prohibited = prohibitedBy(options);
    return prohibited.has("G0-key-realtime") ||
      prohibited.has("realtime-order-violation");
  },
  withoutRealTime: { consistencyModels: ["strong-session-serializable"] },
};

const rwRegister = judge({
  name: "rw-register",
  about: "transactions read and write registers, each value once a key, and " +
    "satisfy the consistency models",
  schema: schemas.rwRegister,
  ...ofTransactions,
  flags: { ...ofTransactions.flags, initial },
  check: checkRwRegisterFromInitial,
});

const listAppend = judge({
  name: "list-append",
  about: "transactions read lists and append to them, each element once a " +
    "key, and satisfy the consistency models",
  schema: schemas.listAppend,
  ...ofTransactions,
  check: checkListAppend,
});

const kafka = judge({
  name: "kafka",
  about: "logs lose nothing, show nothing twice, and keep their order",
  schema: schemas.kafka,
  needsRealTime: () => false,
  check: (history) => checkKafka(history),
});

/** All models, in the order of the docs. */
export const judges: readonly Judge[] = [
  listAppend,
  rwRegister,
  kafka,
  ...objectJudges,
  ...smallJudges,
];

/** A model by its name, or by what others call it. */
export const knownModel = (name: string): Judge | undefined =>
  judges.find((it) => it.name === name) ??
    judges.find(({ aliases = [] }) => aliases.includes(name));
