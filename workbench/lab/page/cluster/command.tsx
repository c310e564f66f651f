/**
 * Shows the shell command that reproduces a run outside the browser. The
 * command produces exactly the same journal (the log of all messages).
 *
 * @module
 */
import { basename, resolve } from "pathe";
import { useEffect, useState } from "preact/hooks";
import { quoted } from "@glomers/flags";
import { wordsFor } from "@glomers/cluster/options";
import { formatFaultScript } from "@glomers/cluster/faults";
import { shortHash } from "@glomers/search";
import { relocateImports } from "../../run/relocate_imports.ts";
import { type Plan, programOf, runOf, STEPS_FILE } from "../../run/plan.ts";
import { JobFailed, type ProgramSource } from "../../run/protocol.ts";
import { save } from "../download.ts";
import { JobCancelled, Runner } from "../worker.ts";

/**
 * The shell command that starts `simulate`, without any arguments. The server
 * supplies it in a meta tag.
 */
const SIMULATE =
  document.querySelector<HTMLMetaElement>('meta[name="simulate"]')?.content ??
    "./run.sh simulate";

/**
 * How long the settings must stay unchanged before the journal's hash is
 * computed, in ms.
 */
const DEBOUNCE = 400;

/**
 * Renders the command that reproduces a plan's run. The command includes the
 * journal's hash, which is computed in a second run so that hashing does not
 * delay the display of the first.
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
        // The run shown in the cluster panel has the same plan, so any failure
        // is already reported there.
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
