import { type workloads } from "@glomers/maelstrom";
import {
  asMaelstrom,
  combine,
  withoutPassedLevels,
} from "@glomers/checkers/history";
import {
  allLevels,
  checkConvergence,
  checkLevels,
  checkNothingStored,
  checkRwRegister,
  consistencyModels,
  needsSecondRound,
} from "@glomers/checkers/workloads";
import { number, toggle, type Values } from "@glomers/flags";
import { keyFlags, keyPool, keyVariations } from "./key_pool.ts";
import { MalformedReply } from "../../network/rpc_client.ts";
import { isProbing, writeChooser } from "./probing.ts";
import { checkReplies, findMismatch } from "./transaction_replies.ts";
import {
  failure,
  type Generator,
  type Invocation,
  once,
  type WorkloadOptions,
  type WorkloadSpec,
} from "../workload.ts";

/**
 * The maximum number of keys that the final reads fetch to check that the nodes
 * have converged.
 */
const FINAL_KEYS = 1000;

export const txnFlags = {
  "consistency-models": consistencyModels,
  "all-levels": allLevels,
  ...keyFlags,
  "max-txn-length": number("count", {
    value: "N",
    help: "maximum number of operations in a transaction",
    default: 4,
    anywhere: true,
  }),
  "check-convergence": toggle(
    "add final reads, in which all clients must read the same values",
  ),
};

/** The values of {@linkcode txnFlags} among which `fuzz` chooses. */
export const txnVariations = { ...keyVariations, maxTxnLength: [1, 2, 4, 6] };

/** The `clients` text in the documentation of both transactional workloads. */
export const txnClients =
  "perform transactions of 1 to `--max-txn-length` operations on " +
  "`--key-count` keys, where each key is used twice as often as the previous key; a key " +
  "is replaced after `--max-writes-per-key` writes";

/** @param operations the syntax of reads and writes, in Markdown */
export const aboutTxn = (operations: string): string =>
  `Performs a transaction: ${operations}. The reply has the same operations, ` +
  "with the value that was read in place of `null`.";

type TxnOptions = WorkloadOptions<Values<typeof txnFlags>>;

/** Generates transactions of random reads and writes. */
export function txnGenerator(
  options: TxnOptions,
  write: "w" | "append",
  keys = keyPool(options),
): Generator {
  const { random, own: { maxTxnLength } } = options;
  const isWrite = isProbing(options)
    ? writeChooser(random)
    : () => !random.chance(0.5);
  return {
    next(context) {
      const length = 1 + random.integer(maxTxnLength);
      const txn = Array.from({ length }, () => {
        if (!isWrite(context)) return ["r", keys.pick(), null];
        const { key, value } = keys.write();
        return [write, key, value];
      });
      return { f: "txn", value: txn };
    },
  };
}

/** Returns transactions of a given length that read each key once. */
function readsOf(keys: readonly number[], length: number): Invocation[] {
  return Array.from({ length: Math.ceil(keys.length / length) }, (_, i) => ({
    f: "txn",
    value: keys.slice(i * length, (i + 1) * length)
      .map((key) => ["r", key, null]),
  }));
}

/**
 * Creates the generators, clients and checker for one run of a transactional
 * workload.
 */
export function transactions(
  message: typeof workloads["txn-list-append" | "txn-rw-register"]["txn"],
  write: "w" | "append",
  check: typeof checkRwRegister,
  options: TxnOptions,
): WorkloadSpec {
  const { own } = options;
  const keys = keyPool(options);
  const finalReads = (marks?: { readonly again: true }): Generator => {
    let reads: Generator | undefined;
    return {
      next(context) {
        reads ??= once({
          f: "txn",
          value: keys.latest(FINAL_KEYS).map((key) => ["r", key, null]),
          final: true,
          ...marks,
        });
        return reads.next(context);
      },
    };
  };
  return {
    generator: txnGenerator(options, write, keys),
    readBack: () => readsOf(keys.latest(FINAL_KEYS), own.maxTxnLength),
    finalGenerator: own.checkConvergence ? finalReads() : undefined,
    lookAgain: (history) =>
      own.checkConvergence && needsSecondRound(history)
        ? finalReads({ again: true })
        : undefined,
    openClient: ({ node, call }) => ({
      invoke({ value }, done) {
        const fields = { txn: value };
        call<{ txn: unknown[] | null }>(message, fields, (result) => {
          if (result.error) return done(failure(result));
          const answer = result.body.txn ?? [];
          const expected = findMismatch(value, answer)?.expected;
          if (expected === undefined) {
            return done({ type: "ok", value: answer });
          }
          const error = new MalformedReply(
            node,
            { type: "txn", ...fields },
            result.body,
            expected,
          );
          done({ ...failure({ error }), answer });
        });
      },
    }),
    reusable: true,
    check(history) {
      const result = checkReplies(
        history,
        (history) => checkLevels(history, own, check),
      );
      const stored = checkNothingStored(history);
      const converged = own.checkConvergence ? [checkConvergence(history)] : [];
      const othersPass = [stored, ...converged].every(({ valid }) =>
        valid === true
      );
      const combined = combine(
        stored,
        othersPass ? result : withoutPassedLevels(result),
        ...converged,
      );
      return combined.valid === true
        ? combined
        : { ...combined, asMaelstrom: asMaelstrom([combined]) };
    },
  };
}
