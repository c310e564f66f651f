/**
 * Shows the command that reproduces a run's journal, byte for byte, outside the browser.
 *
 * @module
 */
import { basename, resolve } from "pathe";
import { useEffect, useState } from "preact/hooks";
import { quoted } from "../../../checkers/util/flags.ts";
import { wordsFor } from "../../../workbench/run/run_flags.ts";
import { formatFaultScript } from "../../../workbench/cluster/nemeses/fault_script.ts";
import { shortHash } from "../../../workbench/search/verdict.ts";
import { relocateImports } from "../../run/relocate_imports.ts";
import { type Plan, programOf, runOf, STEPS_FILE } from "../../run/plan.ts";
import { type ProgramSource } from "../../run/protocol.ts";
import { save } from "../download.ts";
import { JobCancelled, JobFailed, Runner } from "../worker.ts";

/**
 * The command prefix with which the user invokes `simulate`. The server
 * supplies it.
 */
const SIMULATE =
  document.querySelector<HTMLMetaElement>('meta[name="simulate"]')?.content ??
    "./run.sh workbench simulate";

/**
 * How long the settings must stay unchanged before the hash is computed, in ms.
 */
const DEBOUNCE = 400;

/**
 * Renders a plan's command. The journal hash comes from a separate run, so that
 * hashing does not delay the display.
 */
export function Command({ plan, source }: {
  readonly plan: Plan;
  readonly source: ProgramSource;
}) {
  const [hashed, setHashed] = useState<{ plan: Plan; hash?: string }>();
  useEffect(() => {
    const runner = new Runner();
    const timer = setTimeout(async () => {
      try {
        const job = { run: runOf(plan), source, want: "hash" } as const;
        const { verdict } = await runner.run(job);
        setHashed({ plan, hash: shortHash(verdict) });
      } catch (error) {
        // The main run has already reported any error.
        if (error instanceof JobCancelled || error instanceof JobFailed) return;
        throw error;
      }
    }, DEBOUNCE);
    return () => {
      clearTimeout(timer);
      runner.close();
    };
  }, [plan, source]);
  return (
    <CommandLine
      plan={plan}
      hash={hashed?.plan === plan ? hashed.hash : undefined}
    />
  );
}

/**
 * Renders the command, with buttons to copy it and to download the files that
 * it needs.
 *
 * @param hash the hash of the run's journal, once it is known
 */
export function CommandLine({ plan, hash }: {
  readonly plan: Plan;
  readonly hash: string | undefined;
}) {
  const [copied, setCopied] = useState("");
  const path = programOf(plan.run);
  const edited = plan.edits[path];
  // Save an edited program under mine/, so that it does not overwrite the
  // original.
  const programPath = edited === undefined ? path : `mine/${basename(path)}`;
  const words = wordsFor({
    ...runOf(plan),
    program: resolve(programPath),
    journalHash: hash,
  });
  const command = `${SIMULATE} ${quoted(words)}`;
  return (
    <section class="command" aria-label="The command that repeats this run">
      <h2>On the command line</h2>
      <code>{command}</code>
      <button
        type="button"
        class="link"
        onClick={async () => {
          await navigator.clipboard.writeText(command);
          setCopied(command);
        }}
      >
        {copied === command ? "Copied" : "Copy"}
      </button>
      {(edited !== undefined || plan.steps.length > 0) && (
        <p>
          {"First save "}
          {edited !== undefined && (
            <>
              your program as{" "}
              <button
                type="button"
                class="link"
                onClick={() =>
                  save(
                    basename(path),
                    relocateImports(edited, path, programPath),
                  )}
              >
                {programPath}
              </button>
            </>
          )}
          {edited !== undefined && plan.steps.length > 0 && " and "}
          {plan.steps.length > 0 && (
            <>
              your injected faults as{" "}
              <button
                type="button"
                class="link"
                onClick={() => save(STEPS_FILE, formatFaultScript(plan.steps))}
              >
                {STEPS_FILE}
              </button>
            </>
          )}
          .
        </p>
      )}
    </section>
  );
}
