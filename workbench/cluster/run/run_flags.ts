/**
 * Defines the flags of a run, and converts between command lines and run
 * options. The lab (the browser app) also imports this module, so the module
 * must work in a browser.
 *
 * @module
 */
import { relative, resolve } from "pathe";
import { parseArgs } from "@pkgjs/parseargs";
import { truncate } from "@glomers/checkers/util";
import { freshSeed, Random } from "../clock/random.ts";
import {
  checkNodes,
  type FaultScript,
  FaultScriptError,
  type FaultStep,
  parseFaultScript,
} from "../nemeses/fault_script.ts";
import { FILE_SYSTEMS, type FileSystem } from "../disk/file_systems.ts";
import { latencies } from "../latencies/by_name.ts";
import { faults } from "../nemeses/by_name.ts";
import { createServices } from "../network/services.ts";
import { parseScheduleStep } from "../schedule_steps.ts";
import { isModulePath } from "../user_file.ts";
import { type RunOptions, type SimulatedRun } from "../run_options.ts";
import { knownWorkload } from "../workloads/by_name.ts";
import { workloadSpecs } from "../workloads/mod.ts";
import { type Workload } from "../workloads/workload.ts";
import {
  Arguments,
  argumentsFor,
  calledAs,
  type Command,
  commandArgumentsOf,
} from "@glomers/flags/command";
import {
  type Flag,
  type Flags,
  list,
  number,
  numberOr,
  oneOf,
  optional,
  pathArgument,
  quoted,
  ranges,
  someOf,
  text,
  toggle,
  UsageError,
} from "@glomers/flags";

/** The maximum length of a node ID that an error message quotes. */
const MAX_QUOTED_ID = 40;

const names = oneOf(Object.keys(workloadSpecs), {
  short: "w",
  value: "NAME",
  help: `the workload: ${Object.keys(workloadSpecs).join(", ")}, or a file ` +
    "with a custom workload, such as `mine/workload.ts`",
  see: "[requests](protocol.md#requests)",
  default: "lin-kv",
});
export const workload = {
  "workload": {
    ...names,
    read: (text, name) =>
      isModulePath(text)
        ? resolve(text)
        : names.read(text, name, names.default),
    write: displayPath,
  } satisfies Flag<string>,
};

/** Returns the value of `-w`, even if the command line is otherwise invalid. */
export const workloadIn = (args: readonly string[]): string | undefined =>
  flagTextIn(args, "workload", "w");

/** Returns a flag's text, even if the command line is otherwise invalid. */
export function flagTextIn(
  args: readonly string[],
  name: string,
  short?: string,
): string | undefined {
  const { values } = parseArgs({
    args: [...commandArgumentsOf(args)],
    options: {
      [name]: { type: "string", ...short !== undefined && { short } },
    },
    strict: false,
  });
  const value = values[name];
  return typeof value === "string" ? value : undefined;
}

/**
 * Returns the workload that a command line selects, or undefined if the
 * workload is defined in a file that has not been loaded yet.
 *
 * @throws {UsageError} if the workload does not exist
 */
export function workloadOf(args: readonly string[]): Workload | undefined {
  const { read, default: byDefault } = workload.workload;
  const text = workloadIn(args);
  return knownWorkload(
    text === undefined ? byDefault : read(text, "workload"),
  );
}

/** A flag of Maelstrom's workloads. */
interface WorkloadFlag {
  readonly name: string;
  readonly flag: Flag<unknown>;
  /** The workloads that accept the flag. */
  readonly workloads: readonly string[];
}

/** The flags that are specific to some of Maelstrom's workloads. */
export const workloadFlags: readonly WorkloadFlag[] = (() => {
  const found = new Map<Flag<unknown>, WorkloadFlag>();
  for (const { name: workload, flags = {} } of Object.values(workloadSpecs)) {
    for (const [name, flag] of Object.entries(flags)) {
      const { workloads = [] } = found.get(flag) ?? {};
      found.set(flag, { name, flag, workloads: [...workloads, workload] });
    }
  }
  return [...found.values()];
})();

/** Finds a flag of a built-in workload by its name or alias. */
export const workloadFlagNamed = (name: string): WorkloadFlag | undefined =>
  workloadFlags.find((entry) =>
    entry.name === name || entry.flag.alias === name
  );

/** Maps the name of each workload flag to the workloads that accept it. */
export function flagsOfWorkloads(): Map<string, readonly string[]> {
  const owners = new Map<string, readonly string[]>();
  for (const { name, workloads } of workloadFlags) {
    owners.set(name, [...owners.get(name) ?? [], ...workloads]);
  }
  return owners;
}

/** Lists the workloads that accept a flag, as in `broadcast and g-set`. */
export function ownersOf(name: string): string {
  const owners = flagsOfWorkloads().get(name) ?? [];
  return owners.length > 2 ? owners.join(", ") : owners.join(" and ");
}

/**
 * Returns the flags that belong to other workloads but that the given workload
 * accepts and ignores, as in Maelstrom.
 */
export const ignoredBy = ({ flags = {} }: Workload): Flags =>
  Object.fromEntries(
    workloadFlags.filter(({ name, flag }) =>
      flag.anywhere === true && !Object.hasOwn(flags, name)
    ).map(({ name, flag }) => [name, flag]),
  );

/** Adds the flags of the selected workload to a command. */
export function withWorkload(
  command: Command,
  args: readonly string[],
): Command {
  const workload = workloadOf(args);
  if (workload === undefined) return command;
  const { flags: specificFlags = {}, name } = workload;
  const duplicate = Object.keys(specificFlags).find((flag) =>
    Object.hasOwn(command.flags, flag)
  );
  if (duplicate !== undefined) {
    throw new UsageError(
      `${name} defines the flag --${duplicate}, which ${command.name} already has; rename the workload's flag`,
    );
  }
  return {
    ...command,
    flags: { ...command.flags, ...specificFlags },
    hidden: { ...command.hidden, ...ignoredBy(workload) },
    explainUnknownFlag(flag, words) {
      const foreign = workloadFlagNamed(flag);
      if (foreign === undefined) {
        return command.explainUnknownFlag?.(flag, words);
      }
      const { besides } = foreign.flag;
      return `--${flag} is for ${ownersOf(foreign.name)}, not for ${name}` +
        (besides === undefined ? "" : `; ${besides}`);
    },
  };
}

/** Flags that define the nodes and the clients. */
export const nodeFlags = {
  "node-count": optional(number("count", {
    value: "N",
    help:
      "number of nodes, named `n0` to `n(N-1)`; overrides any names given with other flags",
    default: 5,
  })),
  "node": {
    short: "n",
    value: "NAME",
    help: "add a node with this name; may be repeated",
    default: [],
    read: (name, _, names) => [...names, name],
    write: (names) => names.join(),
  } satisfies Flag<readonly string[]>,
  "nodes": optional<readonly string[]>({
    value: "A,B",
    help: "node names, in addition to those of `--node` and `--nodes-file`",
    default: [],
    defaultText: "`n1` to `n5`",
    read: list,
    write: (names) => names.join(),
  }),
  "nodes-file": optional<readonly string[]>({
    value: "FILE",
    help: "read node names from this file",
    default: [],
    read: readNames,
    write: (names) => names.join(),
  }),
  "concurrency": {
    value: "N",
    help: "number of clients; `2n` means two per node",
    default: { clients: 1, each: true },
    read(text) {
      const [, n, unit] = /^([1-9]\d*)(n?)$/.exec(text) ?? [];
      if (n !== undefined) return { clients: Number(n), each: unit === "n" };
      throw new UsageError(
        `--concurrency requires a number of clients, or a number per node ` +
          `such as 2n, got "${text}"`,
      );
    },
    write: ({ clients, each }) => `${clients}${each ? "n" : ""}`,
  } satisfies Flag<{ readonly clients: number; readonly each: boolean }>,
};

const distribution = oneOf<string>(latencies.names, {
  value: "NAME",
  help: "latency distribution: `constant`, `uniform` (0 to twice the " +
    "mean), `exponential`, or a file with a custom distribution, such as " +
    "`mine/latency.ts`",
  see: "[latencies](extending.md#a-latency)",
  default: "constant",
});

const kinds = someOf(faults, {
  value: "FAULTS",
  help: "faults to inject, separated by commas: any of " +
    `\`${faults.join()}\`, or files with custom ` +
    "faults, as in `kill,mine/nemesis.ts`",
  see: "[faults](extending.md#a-fault)",
  default: [],
  defaultText: "none",
});

/**
 * Returns a built-in name unchanged, or a file's path relative to the working
 * directory if the file is inside it.
 */
export function displayPath(name: string): string {
  const path = relative("", name);
  if (!isModulePath(name) || path.startsWith("..")) return name;
  return path.includes("/") ? pathArgument(path) : `./${path}`;
}

/** Maelstrom's flags, with Maelstrom's defaults. */
export const maelstromRunFlags = {
  "time-limit": number("positive", {
    value: "S",
    help: "how long clients send requests, in seconds",
    default: 60,
  }),
  "rate": number("notNegative", {
    value: "N",
    help: "operations per second across all clients, at random intervals; 0 " +
      "runs only the final operations",
    default: 5,
  }),
  "latency": number("notNegative", {
    value: "MS",
    help: "mean latency between nodes, and between nodes and services, in ms",
    default: 0,
  }),
  "latency-dist": {
    ...distribution,
    read: (text, name) =>
      isModulePath(text) ? resolve(text) : distribution.read(text, name, ""),
    write: displayPath,
  } satisfies Flag<string>,
  "nemesis": {
    ...kinds,
    read: (text, name) =>
      list(text).flatMap((fault) =>
        isModulePath(fault) ? [resolve(fault)] : kinds.read(fault, name, [])
      ),
    write: (names) => names.map(displayPath).join(),
  } satisfies Flag<readonly string[]>,
  "nemesis-interval": number("positive", {
    value: "S",
    help: "mean duration of a fault, and of the gap between faults, in " +
      "seconds",
    default: 10,
  }),
  "availability": optional(numberOr("total", "share", {
    value: "P",
    help:
      "fraction of operations that must succeed; `total` means all operations",
    default: 0,
  })),
  "log-stderr": toggle("print the nodes' stderr"),
  "log-net-send": toggle("print messages as they are sent"),
  "log-net-recv": toggle("print messages as they are received"),
};

/** The flag that is shared by all commands that print a verdict. */
export const maelstromVerdictFlag = {
  "as-maelstrom": {
    ...toggle(
      "also print the verdict that Maelstrom would give; the exit code does " +
        "not change",
      "[differences](differences.md)",
    ),
    alias: "show-maelstrom-verdict",
  },
};

/** Flags that Maelstrom does not have. */
export const workbenchRunFlags = {
  "request-mix": optional(
    oneOf<"maelstrom" | "probing">(["maelstrom", "probing"], {
      value: "NAME",
      help: "the clients' requests: `maelstrom`, or `probing` for those of " +
        "`fuzz`, which expose lost or corrupted data",
      see: "[probing requests](../workbench/search/README.md#probing-requests)",
      default: "maelstrom",
      defaultText: "`maelstrom`",
    }),
  ),
  "delivery": oneOf(["maelstrom", "independent"], {
    value: "NAME",
    help: "delivery order: with `maelstrom`, a message waits for earlier " +
      "messages to the same receiver; with `independent`, it does not",
    see: "[the network](#the-network)",
    default: "maelstrom",
  }),
  "ordered-links": optional(toggle(
    "keep each link between servers in order, as TCP does: it may stall or " +
      "break, but never reorders or duplicates messages",
    "[the network](#the-network)",
  )),
  "down-queue": numberOr("unbounded", "natural", {
    value: "N",
    help: "number of messages queued for a paused or killed node; further " +
      "messages are lost. With `unbounded`, all messages are queued for a paused node and " +
      "none for a killed node",
    see: "[the network](#the-network)",
    default: 10,
  }, 'a number of messages, or "unbounded"'),
  "p-loss": number("share", {
    value: "P",
    help: "probability that a message between servers, including services, " +
      "is lost",
    default: 0,
  }),
  "p-duplicate": number("share", {
    value: "P",
    help: "probability that a message between servers is delivered twice",
    default: 0,
  }),
  "recovers-within": optional(number("positive", {
    value: "S",
    help: "require every node to serve its clients within S seconds of the " +
      "last fault; clients keep sending requests so that recovery can be measured",
    see: "[recovery](#recovery)",
    default: 10,
  })),
  "failover-within": optional(number("positive", {
    value: "S",
    help: "require a majority that a partition separates from the other " +
      "nodes to serve its clients within S seconds",
    see: "[recovery](#recovery)",
    default: 5,
  })),
  "disk": toggle(
    "give each node a disk, by adding `--data-dir data` to its arguments; " +
      "`data` is a folder inside the run's folder",
    "[disks](#disks)",
  ),
  "wipe": {
    ...toggle("erase a node's disk when it is killed; requires `--disk`"),
    alias: "wipe-on-kill",
  },
  "env": {
    value: "NAME=VALUE",
    help: "set an environment variable for the nodes; may be repeated",
    default: undefined,
    defaultText: "none",
    read(entry, _, entries = []) {
      if (/^[A-Za-z_]\w*=/.test(entry)) return [...entries, entry];
      throw new UsageError(
        `--env requires NAME=VALUE, such as LOG_LEVEL=debug, got "${entry}"`,
      );
    },
    write: (entries = []) => entries.join(" "),
    writeEach: (entries = []) => entries,
  } as Flag<readonly string[] | undefined>,
  ...maelstromVerdictFlag,
  "seed": text({
    value: "TEXT",
    help: "seed for the run's random choices; every run prints its " +
      "seed. Only a simulated run repeats exactly, because the timing " +
      "of real processes varies",
    defaultText: "random",
  }),
};

/** Flags that require virtual time. */
export const virtualTimeFlags = {
  "clock-skew": number("notNegative", {
    value: "MS",
    help: "make the nodes' clocks drift, and jump by up to this many ms",
    default: 0,
  }, "a number of ms"),
  "disk-latency": number("notNegative", {
    value: "MS",
    help: "mean duration of a disk sync",
    default: 1,
  }, "a number of ms"),
  "disk-size": numberOr("unbounded", "natural", {
    value: "BYTES",
    help: "capacity of each node's disk",
    default: "unbounded",
  }, 'a number of bytes, or "unbounded"'),
  "file-system": optional(oneOf<FileSystem>(FILE_SYSTEMS, {
    value: "NAME",
    help: "what a power failure may do to unsynced data: all that `posix` " +
      "permits, what `ext4` does by default, or only lose the latest " +
      "changes (`ordered`)",
    see: "[power failures](languages.md#power-failures)",
    default: "ordered",
    defaultText: "`ordered`",
  })),
  "p-corrupt": number("share", {
    value: "P",
    help: "probability that a kill flips one bit on the node's disk",
    default: 0,
  }),
  "p-crash": {
    alias: "p-process-crash",
    ...optional(number("share", {
      value: "P",
      help:
        "probability that a kill by the nemesis is a process crash instead of " +
        "a power failure",
      see: "[disks](testing.md#disks)",
      default: 0,
      defaultText: "0",
    })),
  },
  "timed-randomness": optional(toggle(
    "derive each random choice from the seed and the virtual time, as `fuzz` " +
      "does, so that removing a request or a fault changes little else",
  )),
  "fresh-reads": optional(toggle(
    "make seq-kv answer from its newest state, except for the `stale-read` " +
      "steps of a fault script",
  )),
  "no-services": optional(toggle(
    "make lin-kv and the other services refuse every request",
  )),
  "keep-ops": ranges({
    value: "RANGES",
    help: "perform only the operations with these indices, such as `3,7-9` " +
      "or `none`; the workload's final operations always run",
    defaultText: "all",
  }),
  "keep-faults": ranges({
    value: "RANGES",
    help: "inject only the faults with these indices, such as `0,2` or `none`",
    defaultText: "all",
  }),
  "fault-script": optional<FaultScript>({
    formerName: "script-of-faults",
    value: "FILE",
    help: "inject the faults in this file, one per line, such as " +
      '`{"at":1500,"do":"kill","node":"n1"}`',
    see: "[fault scripts](testing.md#fault-scripts)",
    default: { file: "", steps: [] },
    read: (path) => ({ file: resolve(path), steps: readScript(path) }),
    write: ({ file }) => displayPath(file),
  }),
  "schedule": optional<readonly string[]>({
    value: "STEPS",
    help: "replace the random requests and latencies with these steps, which " +
      "`fuzz --exhaustive` prints for a failure",
    see: "[exhaustive search](testing.md#exhaustive-search)",
    default: [],
    read(text, name) {
      const steps = list(text);
      const invalid = steps.find((step) =>
        parseScheduleStep(step) === undefined
      );
      if (invalid === undefined) return steps;
      throw new UsageError(
        `--${name} requires steps such as request:0:add, deliver:n0:n1:1, ` +
          `drop:n0:n1:1, kill:n1 or timer, got "${invalid}"`,
      );
    },
    write: (steps) => steps.join(),
  }),
  "journal-hash": text({
    value: "HASH",
    help: "expected hash of the journal, from an earlier run of this seed; " +
      "the run fails if its hash differs",
  }),
};

/** The flag that selects the tracer, which the lab does not have. */
export const executable = {
  "bin": text({
    value: "FILE",
    help: "the node as any executable or script, which runs unchanged under " +
      "virtual time (Linux on x86-64 only)",
  }),
};

export const program = {
  "program": text({
    value: "FILE",
    help: "the node as source code: a TypeScript module with a default " +
      "export, a Go or Rust project folder, a .go, .rs or .c file, or a " +
      ".wasm module",
  }),
};

/**
 * Builds the options of a simulated run from its flags.
 *
 * @throws {UsageError}
 */
export function simulatedRun(given: Arguments): SimulatedRun {
  const { program: path } = given.values(program);
  if (path === undefined) {
    throw new UsageError("--program is required: the path of the node program");
  }
  return { ...runOptions(given), program: resolve(path) };
}

/**
 * Builds the options of a run from its flags.
 *
 * @throws {UsageError}
 */
export function runOptions(given: Arguments): RunOptions {
  const settings = given.values({
    ...workload,
    ...maelstromRunFlags,
    ...workbenchRunFlags,
    ...virtualTimeFlags,
  });
  const { nodeCount, node, nodes, nodesFile, concurrency } = given.values(
    nodeFlags,
  );
  const named = [...nodesFile ?? [], ...nodes ?? [], ...node];
  const nodeIds = nodeCount !== undefined
    ? numberedNodeIds(nodeCount)
    : nodes === undefined && named.length === 0
    ? DEFAULT_NODES
    : named;
  checkNames(nodeIds);
  if (settings.wipe && !settings.disk) {
    throw new UsageError("--wipe-on-kill requires --disk");
  }
  if (settings.orderedLinks && settings.pDuplicate > 0) {
    throw new UsageError(
      "--ordered-links never duplicates a message; remove --p-duplicate",
    );
  }
  if (settings.orderedLinks && settings.schedule !== undefined) {
    throw new UsageError(
      "--schedule sets the order of messages itself; remove --ordered-links",
    );
  }
  const { faultScript } = settings;
  if (faultScript !== undefined) {
    const { file, steps } = faultScript;
    withScriptName(displayPath(file), () => checkNodes(steps, nodeIds));
  }
  const known = knownWorkload(settings.workload);
  // Ignored flags must still have valid values.
  if (known !== undefined) given.values(ignoredBy(known));
  const { clients, each } = concurrency;
  return {
    ...settings,
    own: given.values(known?.flags ?? {}),
    args: given.nodeArguments,
    nodeIds,
    concurrency: clients * (each ? nodeIds.length : 1),
    seed: settings.seed ?? freshSeed(),
  };
}

const DEFAULT_NODES: readonly string[] = ["n1", "n2", "n3", "n4", "n5"];

/** Returns the node names `n0`, `n1`, and so on. */
export const numberedNodeIds = (count: number) =>
  Array.from({ length: count }, (_, i) => `n${i}`);

/** Returns the shortest command that repeats a simulated run. */
export const commandFor = (run: SimulatedRun): string =>
  `${calledAs("simulate")} ${quoted(wordsFor(run))}`;

/** Returns the shortest command that repeats a test on real processes. */
export function testCommandFor(
  run: RunOptions & { readonly bin: string },
  extraFlags: readonly string[] = [],
): string {
  const words = wordsWith(run, [
    "--bin",
    programArgument(run.bin),
    ...extraFlags,
  ]);
  return `${calledAs("test")} ${quoted(words)}`;
}

/**
 * Returns the same command as {@linkcode commandFor}, with additional flags
 * that do not affect the run itself.
 */
export function simulateCommandFor(
  run: SimulatedRun,
  extraFlags: readonly string[],
): string {
  const words = wordsFor(run);
  const end = commandArgumentsOf(words).length;
  return `${calledAs("simulate")} ${
    quoted(words.toSpliced(end, 0, ...extraFlags))
  }`;
}

/**
 * Returns the command that repeats a run, for display on a web page. The
 * command uses `./run.sh`, because the reader may not have Deno installed.
 */
export const commandOnPage = (run: SimulatedRun): string =>
  `./run.sh simulate ${quoted(wordsFor(run))}`;

/** The flags that define a simulated run. */
const flags = {
  ...workload,
  ...program,
  ...nodeFlags,
  ...maelstromRunFlags,
  ...workbenchRunFlags,
  ...virtualTimeFlags,
};

/**
 * Parses the arguments of a simulated run.
 *
 * @throws {UsageError}
 */
export function parseRun(words: readonly string[]): SimulatedRun {
  const command = {
    name: "simulate",
    synopsis: "",
    flags,
    takesNodeArguments: true,
  };
  return simulatedRun(new Arguments(words, withWorkload(command, words)));
}

/**
 * Returns the shortest argument list from which {@linkcode parseRun}
 * reconstructs the run.
 */
export function wordsFor(run: SimulatedRun): string[] {
  const flag = run.isExecutable ? "--bin" : "--program";
  return wordsWith(run, [flag, programArgument(run.program)]);
}

/** Shortens the absolute path of a program that is in the working directory. */
function programArgument(absolute: string): string {
  const path = relative("", absolute);
  return path.startsWith("..") ? absolute : pathArgument(path);
}

/** @param programFlags the arguments that specify the node program */
function wordsWith(run: RunOptions, programFlags: readonly string[]): string[] {
  const { nodeIds, concurrency, args } = run;
  const isNumbered = nodeIds.join() === numberedNodeIds(nodeIds.length).join();
  const isDefault = nodeIds.join() === DEFAULT_NODES.join();
  // Some names cannot be written in a comma-separated list.
  const needsNodeFlags = list(nodeIds.join()).length !== nodeIds.length ||
    nodeIds.some((id) => id !== id.trim());
  const clientsPerNode = concurrency / nodeIds.length;
  return [
    ...argumentsFor(workload, run),
    ...programFlags,
    ...argumentsFor(nodeFlags, {
      nodeCount: isNumbered ? nodeIds.length : undefined,
      node: [],
      nodes: isNumbered || isDefault || needsNodeFlags ? undefined : nodeIds,
      nodesFile: undefined,
      concurrency: Number.isInteger(clientsPerNode)
        ? { clients: clientsPerNode, each: true }
        : { clients: concurrency, each: false },
    }),
    ...(needsNodeFlags ? nodeIds.map((id) => `--node=${id}`) : []),
    ...argumentsFor({
      ...maelstromRunFlags,
      ...workbenchRunFlags,
      ...virtualTimeFlags,
    }, { ...run, orderedLinks: run.orderedLinks }),
    ...argumentsFor(knownWorkload(run.workload)?.flags ?? {}, run.own),
    ...(args.length > 0 ? ["--", ...args] : []),
  ];
}

function readScript(file: string): FaultStep[] {
  const text = readFlagFile("fault-script", file, "inject the faults manually");
  return withScriptName(file, () => parseFaultScript(text));
}

/** Calls `read`, and adds the file's name to any error in the fault script. */
function withScriptName<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof FaultScriptError)) throw error;
    throw new UsageError(`--fault-script ${file}, ${error.message}`);
  }
}

function readNames(file: string): string[] {
  const text = readFlagFile("nodes-file", file, "use --nodes A,B");
  return list(text.replaceAll("\n", ","));
}

/**
 * Reads the file that a flag names.
 *
 * @param instead the alternative to suggest in a browser, which cannot read
 * files
 * @throws {UsageError} if the file cannot be read
 */
function readFlagFile(flag: string, file: string, instead: string): string {
  if (globalThis.Deno === undefined) {
    throw new UsageError(
      `--${flag} cannot read files in a browser; ${instead}`,
    );
  }
  try {
    return globalThis.Deno.readTextFileSync(file);
  } catch (error) {
    throw new UsageError(`--${flag}: cannot read ${file}: ${error}`);
  }
}

/**
 * The maximum length of a node's name, in bytes. `NAME.log` must fit in a
 * 255-byte file name.
 */
const MAX_NAME_BYTES = 200;

function checkNames(ids: readonly string[]): void {
  if (ids.length === 0) throw new UsageError("at least one node is required");
  for (const id of ids) {
    const reason = id === ""
      ? "it must not be empty"
      // deno-lint-ignore no-control-regex -- rejects control characters
      : /[/\\\x00-\x1f\x7f]/.test(id) || /^\.+$/.test(id)
      ? "it is used as the name of a log file, so it must not contain slashes, backslashes or " +
        "control characters, or consist only of dots"
      : new TextEncoder().encode(id).length > MAX_NAME_BYTES
      ? `it is used as the name of a log file, so it must be at most ${MAX_NAME_BYTES} bytes long`
      : undefined;
    if (reason === undefined) continue;
    const shown = JSON.stringify(truncate(id, MAX_QUOTED_ID));
    throw new UsageError(`invalid node name ${shown}: ${reason}`);
  }
  const services = createServices(new Random(""));
  const wrong = ids.find((id, i) =>
    id.startsWith("c") || services.has(id) || ids.indexOf(id) < i
  );
  if (wrong === undefined) return;
  throw new UsageError(
    `invalid node name "${wrong}": it must be unique, must not be the name ` +
      `of a service, and must not begin with "c", which is reserved for clients`,
  );
}
