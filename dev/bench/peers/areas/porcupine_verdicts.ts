/**
 * Compares the verdicts of the `check` command with Porcupine's on thousands of
 * small random histories, both valid and invalid.
 *
 * @module
 */
import { join } from "node:path";
import { type Op } from "@glomers/checkers/history";
import { Random } from "@glomers/cluster";
import { atMost, type Row } from "../../row.ts";
import { buildPorcupine, EXIT, ROOT } from "../commands.ts";
import {
  collectionHistory,
  type Input,
  registerHistory,
  type Shape,
} from "../inputs/histories.ts";
import { measure } from "../measure.ts";
import { inWorkspace, type Workspace } from "../workspace.ts";

const area = "porcupine_verdicts";

type Generate = (shape: Shape, random: Random) => Input;

/** The models to compare, each with a generator of valid histories. */
const subjects: readonly {
  readonly model: string;
  /** Other flags of `check`. */
  readonly flags?: readonly string[];
  readonly count: number;
  readonly generate: Generate;
}[] = [
  {
    model: "cas-register",
    // Without this flag, a first read of a value that was never written makes
    // the verdict unknown, because the register may have started with it.
    flags: ["--initial", "null"],
    count: 3000,
    generate: (shape, random) => registerHistory(random.pick([1, 2]), shape),
  },
  {
    model: "fifo-queue",
    count: 1000,
    generate: (shape) => collectionHistory("fifo-queue", shape),
  },
  {
    model: "stack",
    count: 1000,
    generate: (shape) => collectionHistory("stack", shape),
  },
];

/** The fraction of histories that are corrupted. Some of them remain valid. */
const CORRUPTED = 0.7;

function randomShape(random: Random): Shape {
  return {
    operations: random.pick([6, 12, 20]),
    clients: random.pick([2, 3, 5]),
    indeterminate: random.pick([0, 0.1, 0.3]),
    values: random.pick([undefined, 3]),
    seed: `${random.name}/history`,
  };
}

const isObservation = ({ type, f }: Op): boolean =>
  type === "ok" && ["read", "pop", "dequeue"].includes(f);

/**
 * Generates a valid history in which a read, pop or dequeue succeeds. If none
 * succeeded, `check` would report the verdict unknown by design.
 */
function validHistory(generate: Generate, random: Random): Op[] {
  const history = [...generate(randomShape(random), random).events()];
  return history.some(isObservation)
    ? history
    : validHistory(generate, random.fork("retry"));
}

/** The values that a corrupted operation may return. */
const WRONG_RESULTS = [null, 1, 2, 3, 4];

/** Replaces the result of one read, pop or dequeue with a random value. */
function corrupt(history: readonly Op[], random: Random): readonly Op[] {
  const victim = random.pick(history.filter(isObservation));
  const result = random.pick(WRONG_RESULTS);
  const value = Array.isArray(victim.value)
    ? [victim.value[0], result]
    : result;
  return history.with(victim.index, { ...victim, value });
}

/** Checks all files with one `check` command and returns their verdicts. */
function ourVerdicts(
  flags: readonly string[],
  paths: readonly string[],
): string[] {
  const command = [join(ROOT, "run.sh"), "check"];
  const { stdout } = measure({
    argv: [...command, ...paths, ...flags, "--no-report", "--json"],
    codes: Object.values(EXIT),
  });
  const { histories }: { histories: { history: string; valid: unknown }[] } =
    JSON.parse(stdout);
  const names = new Map<unknown, string>([[true, "valid"], [false, "invalid"]]);
  const verdicts = new Map(
    histories.map(({ history, valid }) => [history, names.get(valid)]),
  );
  return paths.map((path) => verdicts.get(path) ?? "unknown");
}

function* compare(workspace: Workspace): Generator<Row> {
  const porcupine = buildPorcupine(workspace.folder);
  if (porcupine === undefined) return;
  for (const { model, flags = [], count, generate } of subjects) {
    const paths = Array.from({ length: count }, (_, i) => {
      const random = new Random(`${model}/${i}`);
      const valid = validHistory(generate, random);
      const history = random.chance(CORRUPTED) ? corrupt(valid, random) : valid;
      return workspace.write({ model, events: () => history }).path;
    });
    const ours = ourVerdicts(["--model", model, ...flags], paths);
    const theirs = measure({ argv: [porcupine, "-model", model, ...paths] })
      .stdout.trimEnd().split("\n");
    const disputed = [...paths.keys()].filter((i) => ours[i] !== theirs[i]);
    if (disputed.length > 0) {
      const [first] = disputed;
      console.error(
        `This ${model} history is ${ours[first]} for check, but ` +
          `${theirs[first]} for Porcupine:\n` +
          Deno.readTextFileSync(paths[first]),
      );
    }
    const validCount = theirs.filter((verdict) => verdict === "valid").length;
    yield atMost(0, {
      area,
      figure: `${model}, ${count.toLocaleString("en")} random histories: ` +
        "verdicts that differ from Porcupine's",
      value: disputed.length,
      unit: "",
      peer: `${validCount} valid and ${count - validCount} invalid`,
    });
  }
}

export const rows = (): Iterable<Row> => inWorkspace(compare);
