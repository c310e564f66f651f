import { workloads } from "@glomers/maelstrom";
import { checkRwRegister } from "@glomers/checkers/workloads";
import {
  aboutTxn,
  transactions,
  txnClients,
  txnFlags,
  txnVariations,
} from "./parts/transactions.ts";
import { workload } from "./workload.ts";

const { txn } = workloads["txn-rw-register"];

/** `txn-rw-register`: transactions that read and write registers. */
export const txnRwRegister = workload({
  name: "txn-rw-register",
  clients: txnClients,
  checked: "[transactions](findings.md#transactions)",
  rpcs: [{
    message: txn,
    about: aboutTxn(
      '`["r", key, null]` reads a register, and `["w", key, value]` writes to it',
    ),
  }],
  flags: txnFlags,
  variations: txnVariations,
  create: (options) => transactions(txn, "w", checkRwRegister, options),
});
