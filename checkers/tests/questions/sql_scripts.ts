/**
 * Checks SQL logs that tests write as short scripts.
 *
 * @module
 */
import assert from "node:assert/strict";
import { verifyFindings } from "@glomers/test-support/evidence";
import { chunksOf } from "@glomers/test-support/histories";
import {
  check,
  type CheckOptions,
  type CheckResult,
  readHistory,
} from "../../mod.ts";

const COLUMNS = "session,op,key,value,rowcount,extra,rows,error";

/** Checks statements that run one at a time. A script separates them with spaces. */
export async function checked(
  script: string,
  { map = [], ...options }: CheckOptions & { map?: string[] } = {},
): Promise<CheckResult> {
  const rows = script.split(" ").map((row, i) => {
    const cells = `${row},,,,,,,`.split(",", 8).map((cell) =>
      `"${cell.replaceAll(";", ",")}"`
    );
    return [2 * i + 1, 2 * i + 2, ...cells].join();
  });
  const history = await readHistory(
    chunksOf([`start_ms,end_ms,${COLUMNS}`, ...rows].join("\n")),
    { map: ["transaction=none", "database=postgres", ...map] },
  );
  const result = check(history, "rw-register", options);
  assert.deepEqual(verifyFindings(result.findings ?? [], history.history), []);
  return result;
}

/** Returns the verdict with everything that is said about it. */
export async function reportOn(
  ...args: Parameters<typeof checked>
): Promise<string> {
  const result = await checked(...args);
  const { valid, findings = [], explanation = [], notes = [] } = result;
  const remarks = findings.flatMap(({ remarks = [] }) => remarks.flat());
  return [`${valid}:`, ...explanation, ...remarks, ...notes].join(" ");
}
