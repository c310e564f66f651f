/**
 * The worker process that runs seeds. It reads jobs as JSON lines from stdin
 * and writes verdicts to stdout. Using a separate process lets the pool kill a
 * run that hangs or exhausts memory without affecting other runs.
 *
 * @module
 */
import { reported } from "@glomers/checkers/findings";
import { Console } from "node:console";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import process from "node:process";
import { messageOf } from "@glomers/maelstrom/basics";
import {
  journalLine,
  type JournalSink,
  Random,
  type TestResult,
} from "@glomers/cluster";
import { linesOf, RunError, stringifyJson } from "@glomers/common";
import { UnsupportedError } from "@glomers/cluster/errors";
import {
  canSuspend,
  currentScope,
  hostFeatures,
  NodeScope,
  type SimulatedProgram,
  type Simulation,
  type SimulationSettings,
  withoutGoSignals,
} from "@glomers/cluster/simulation";
import { type LoadedProgram, LoopFinder } from "@glomers/cluster/loader";
import { loadCustomModules, openTracer, simulate } from "@glomers/cluster/run";
import { isModulePath } from "@glomers/cluster/options";
import { type SeedProgress, SeedProgressReporter } from "./seed_progress.ts";
import { MessageStorm, StormDetector } from "./storm_detector.ts";
import { StuckNodeWatcher } from "./stuck_node.ts";
import { armBreakpoint, findBreakpoint } from "./message_breakpoint.ts";
import { createLogConsole } from "./log_console.ts";
import { observePermissionErrors } from "./permission_errors.ts";
import { loadProgramFile, setAliases } from "./program_file.ts";
import { EventRecorder } from "./run_events.ts";
import { figuresOfRun } from "./run_figures.ts";
import { replay } from "@glomers/store/run";
import * as machineGuard from "@glomers/cluster/machine-guard";
import { LiveDocument, trace } from "@glomers/store/document";
import {
  abortedVerdict,
  type InternalErrorReport,
  type SeedJob,
  stormVerdict,
  type Unusable,
  type Verdict,
  verdictOf,
} from "./verdict.ts";

// Save the real timer now, because a simulation replaces it.
const { setImmediate } = globalThis;

const loadedPrograms = new Map<string, LoadedProgram>();

/**
 * Compiles a program and caches the result.
 *
 * @throws {Error} if the file cannot be used
 */
async function loaded(path: string): Promise<LoadedProgram> {
  const program = loadedPrograms.get(path) ?? await loadProgramFile(path);
  loadedPrograms.set(path, program);
  return program;
}

/**
 * The scope in which shared modules are evaluated, before any node exists.
 */
const importScope = (): NodeScope =>
  new NodeScope({
    now: () => 0,
    setTimer() {
      throw new RunError(
        "a module that all nodes share cannot set a timer while it is imported",
      );
    },
    log: console.error,
  }, new Random("import"));

let lastCompiled: { path: string; module: WebAssembly.Module } | undefined;

/** Compiles a WebAssembly module and caches the result. @throws {RunError} */
function compiled(path: string): WebAssembly.Module {
  if (lastCompiled?.path === path) return lastCompiled.module;
  try {
    if (!canSuspend) throw new Error("this engine cannot suspend WebAssembly");
    const module = new WebAssembly.Module(withoutGoSignals(readFileSync(path)));
    lastCompiled = { path, module };
    return module;
  } catch (error) {
    throw new RunError(`Cannot run ${path}: ${messageOf(error)}`);
  }
}

/**
 * A description of the program's most recent denied access to a resource, such
 * as a file, with advice.
 */
let denied: string | undefined;

/** The distinct messages of the latest permission errors in this worker. */
let permissionErrors: readonly string[] = [];
const MAX_PERMISSION_ERRORS = 100;

function recordPermissionError({ message }: Error): void {
  // Omit the runtime's advice, because a user cannot pass flags to a worker.
  const access = message.replace(/, run again.*/s, "");
  if (access === "" || permissionErrors.includes(access)) return;
  permissionErrors = [...permissionErrors, access].slice(
    -MAX_PERMISSION_ERRORS,
  );
}

/** The stack traces of the first unhandled rejections in the current run. */
const rejections: string[] = [];
const MAX_REJECTIONS = 1000;
const REJECTION_TURNS = 3;

/**
 * Sets `denied` if the text contains a permission error or an error from the
 * guard that blocks nondeterministic APIs.
 */
function detectDenial(text: string): void {
  const found = permissionErrors.findLast((message) => text.includes(message));
  const refusal = machineGuard.refusals().find((entry) =>
    text.includes(entry.text)
  );
  // A refusal already names its own alternative.
  if (refusal) denied = `${refusal.text}, ${refusal.where}.`;
  else if (found) denied = `${found}.\n${PERMISSION_ADVICE}`;
}

const PERMISSION_ADVICE =
  "A simulated program cannot use files, the network, processes or " +
  "environment variables, because a seed cannot reproduce them. Use the " +
  "node's messages, disk and arguments instead.";

const whyDenied = (path: string, access: string) =>
  `${path} used a resource that the simulation does not provide: ${access}\n` +
  "To keep using this resource, make the file executable " +
  "with a shebang line, and pass it to --bin, which starts it as a process.";

/**
 * Runs a seed while access to the host's nondeterministic APIs is blocked.
 */
export async function perform(
  job: SeedJob,
  report: (reach: SeedProgress) => void = () => {},
  watcher?: StuckNodeWatcher,
): Promise<Verdict | Unusable> {
  machineGuard.start();
  importScope().enter();
  try {
    const isBuiltIn = !isModulePath(job.run.workload);
    const reporter = new SeedProgressReporter(report, watcher, isBuiltIn);
    return await performGuarded(job, reporter);
  } finally {
    watcher?.leave();
    NodeScope.leave();
    machineGuard.stop();
  }
}

async function performGuarded(
  {
    run: options,
    faultPlan,
    exploration,
    want,
    wantsEvents,
    omitsVariables,
    wantsFigures,
    maxMessages = Infinity,
    loopLimit,
    storePath,
    findsBreakpoint,
    breakpoint,
  }: SeedJob,
  reporter: SeedProgressReporter,
): Promise<Verdict | Unusable> {
  denied = undefined;
  rejections.length = 0;
  using resources = new DisposableStack();
  const loops = loopLimit ? new LoopFinder(loopLimit) : undefined;
  let program: SimulatedProgram;
  let aroundReceive: SimulationSettings["aroundReceive"];
  try {
    await loadCustomModules(options);
    if (findsBreakpoint !== undefined) {
      return {
        ...abortedVerdict("it reached the breakpoint"),
        breakpoint: await findBreakpoint(options, findsBreakpoint),
      };
    }
    if (breakpoint !== undefined) {
      ({ program, aroundReceive } = await armBreakpoint(
        options.program,
        breakpoint,
      ));
    } else if (options.isExecutable) {
      program = resources.use(await openTracer(options, storePath));
    } else if (options.program.endsWith(".wasm")) {
      program = compiled(options.program);
    } else if (loops) {
      program = await loadProgramFile(options.program, loops);
    } else {
      program = await loaded(options.program);
    }
  } catch (error) {
    const text = messageOf(error);
    if (error instanceof UnsupportedError) {
      return { unusable: text, isUnsupported: true };
    }
    detectDenial(text);
    return {
      unusable: denied ? whyDenied(options.program, denied) : text,
    };
  }
  // Every traced run is hashed, so that a replay can confirm its failure.
  const isHashed = want === "hash" || options.isExecutable === true;
  const sha = isHashed ? createHash("sha256") : undefined;
  // If the run is stored, `replay` diagnoses its findings with its own
  // document.
  const document = want === "hash" && storePath === undefined
    ? new LiveDocument()
    : undefined;
  const recorder = wantsEvents ? new EventRecorder() : undefined;
  const storm = new StormDetector(maxMessages, options.program);
  const onMessage: JournalSink = (event) => {
    recorder?.settings.onMessage(event);
    reporter.onMessage(event);
    loops?.onMessage(event);
    storm.onMessage(event);
    sha?.update(journalLine(event));
    document?.onMessage(event);
  };
  const settings = {
    aroundReceive,
    onEvent(time: number) {
      reporter.onEvent(time);
      loops?.check();
      storm.check();
    },
    onNodeRun: loops?.onNodeRun.bind(loops),
    onEnd: reporter.onEnd,
    onModuleRun: reporter.onModuleRun,
    uncaught: async ({ valid }: TestResult) => {
      // The engine reports rejections in a later turn of the event loop.
      if (valid !== true || storePath !== undefined) {
        for (let turn = 0; turn < REJECTION_TURNS; turn++) {
          await new Promise((resolve) => setImmediate(resolve));
        }
      }
      return rejections;
    },
  };
  let run: Simulation;
  try {
    run = storePath !== undefined
      ? await replay(
        options,
        program,
        storePath,
        detectDenial,
        onMessage,
        settings,
      )
      : await simulate(options, program, {
        ...settings,
        ...recorder?.settings,
        ...omitsVariables && { onStateStep: undefined },
        faultPlan,
        exploration,
        keepJournal: want === "trace",
        onMessage,
        log(id, text, time) {
          detectDenial(text);
          recorder?.settings.log(id, text, time);
        },
      });
  } catch (error) {
    if (loops?.found) {
      const { message, position } = loops.found;
      return { ...abortedVerdict(message), loop: { message, position } };
    }
    if (error instanceof MessageStorm) return stormVerdict(error);
    if (error instanceof RunError) {
      detectDenial(error.message);
      if (denied && !options.isExecutable) {
        return { unusable: whyDenied(options.program, denied) };
      }
      const isUnsupported = error instanceof UnsupportedError;
      return { unusable: error.message, isUnsupported };
    }
    throw error;
  }
  const { journal, history, neverOk: _, citedOperations: _cited, ...result } =
    run;
  const hasFailed = result.valid !== true;
  // A traced node has its own permissions, so its denials are its own bugs.
  const mayBeDenied = hasFailed && !options.isExecutable;
  if (mayBeDenied || machineGuard.refusals().length > 0) {
    result.explanation.forEach(detectDenial);
    // The simulation did not wait for real I/O, so a permission error may still
    // be pending.
    for (let turn = 0; turn < 20 && denied === undefined; turn++) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    if (denied) return { unusable: whyDenied(options.program, denied) };
  }
  if (!hasFailed && "shared" in program && program.uncompiled?.length) {
    return {
      unusable: "The run has no verdict, because all nodes shared a file of " +
        `the program, which can hide a bug.\n${program.uncompiled.join("\n")}`,
      isUnsupported: true,
    };
  }
  const diagnosed = hasFailed && document !== undefined
    ? { ...result, ...document.diagnoseResult(options, result, history) }
    : result;
  const { findings, explanation } = !hasFailed ? result : reported([
    ...diagnosed.findings,
    ...machineGuard.caught(result.explanation),
  ]);
  return {
    ...verdictOf(run),
    findings,
    explanation,
    ...hasFailed &&
      { notes: diagnosed.notes, minorNotes: diagnosed.minorNotes },
    result: storePath !== undefined ? result : undefined,
    trace: want === "trace" ? trace(history, journal) : undefined,
    events: recorder?.finish(history),
    hash: sha?.digest("hex"),
    ..."shared" in program && program.shared.length > 0 &&
      { sharedModules: program.shared },
    // The output of a stored or failed run already includes these notes.
    ...!hasFailed && storePath === undefined && { stateNotes: run.stateNotes },
    figures: wantsFigures ? figuresOfRun(run) : undefined,
  };
}

/**
 * Reserves stdout for verdicts by redirecting the program's output to stderr.
 *
 * @returns a function that writes a verdict
 */
function reserveStdout(): (verdict: unknown) => void {
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
  console.log = console.info = console.debug = console.error;
  const { table, dir, dirxml, count, countReset, clear } = new Console(
    process.stderr,
  );
  Object.assign(console, { table, dir, dirxml, count, countReset, clear });
  return (verdict) => write(`${stringifyJson(verdict)}\n`);
}

/** Runs jobs until stdin is closed. */
export async function work(): Promise<void> {
  const answer = reserveStdout();
  observePermissionErrors(recordPermissionError);
  machineGuard.install();
  globalThis.addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    const { reason } = event;
    const text = `unhandled rejection: ${reason?.stack ?? reason}`;
    detectDenial(text);
    if (rejections.length < MAX_REJECTIONS) rejections.push(text);
    console.error(text);
  });
  // As in a process, an uncaught error is logged and the node keeps running. A
  // denied access is reported in the verdict.
  globalThis.addEventListener("error", (event) => {
    const { error } = event;
    const output = error instanceof Deno.errors.NotCapable
      ? console
      : currentScope()?.console;
    if (output === undefined) return;
    event.preventDefault();
    const text = `uncaught: ${error?.stack ?? error}`;
    detectDenial(text);
    output.error(text);
  });
  const watcher = new StuckNodeWatcher();
  const report = (reach: SeedProgress) => answer({ reach });
  answer("ready");
  for await (const line of linesOf(process.stdin)) {
    try {
      const { aliases = [], ...job } = JSON.parse(line);
      setAliases(aliases);
      // With --log-stderr, the node's log is printed already.
      hostFeatures.createConsole = (log) =>
        createLogConsole(log, !job.run.logStderr);
      answer(await perform(job, report, watcher));
    } catch (error) {
      const text = error instanceof Error ? error.stack : `${error}`;
      answer({ internalError: `${text}` } satisfies InternalErrorReport);
    }
  }
  watcher.close();
}

if (import.meta.main) await work();
