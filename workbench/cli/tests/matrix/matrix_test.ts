/**
 * Checks that a node gets one verdict on every host and by every route. A cell
 * of the matrix is one behavior on one host by one route. Without `TRIES=all`,
 * every behavior runs once on every host, and by the other routes on one host.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { assertFileText, needs, pairedWith } from "@glomers/test-support";
import { folderWith } from "@glomers/test-support/system";
import { type BehaviorName, BEHAVIORS } from "./behaviors.ts";
import { exceptionFor, EXCEPTIONS } from "./exceptions.ts";
import { type Host, HOSTS, subjectOf } from "./hosts.ts";
import { Installation } from "./installation.ts";
import { Routes } from "./routes.ts";
import { formatVerdict } from "./verdict.ts";

type Pair = readonly [BehaviorName, Host];

/** A pattern that limits the matrix, such as `hang on tracer`. */
const ONLY = new RegExp(Deno.env.get("MATRIX_ONLY") ?? "");
/** The number of characters to quote from a command's output. */
const MAX_QUOTED = 600;

const NAMES = Object.keys(BEHAVIORS) as BehaviorName[];

function takesEveryRoute(name: BehaviorName, host: Host): boolean {
  // A real process has no search, and an exception may have no failure, so
  // neither can be the only one to take every route.
  const ordinary: Host[] = HOSTS.filter((other) =>
    other !== "process" && !exceptionFor(name, other)
  );
  const rivals = ordinary.includes(host) ? ordinary : HOSTS;
  return pairedWith(NAMES.indexOf(name), rivals).includes(host);
}

const pairsOn = (hosts: readonly Host[]): Pair[] =>
  NAMES
    .flatMap((behavior) => hosts.map((host): Pair => [behavior, host]))
    .filter((pair) => ONLY.test(pair.join(" on ")));

/** Runs the lanes at the same time, and fails with every cell that disagrees. */
async function assertAgreement(
  lanes: readonly Iterable<Pair>[],
): Promise<void> {
  using builds = folderWith({});
  const disagreements: string[] = [];
  let cells = 0;

  async function runLane(pairs: Iterable<Pair>): Promise<void> {
    await using installation = new Installation();
    for (const [name, host] of pairs) {
      const behavior = BEHAVIORS[name];
      const { verdict } = exceptionFor(name, host) ?? behavior;
      if (verdict === "impossible") continue;
      const subject = subjectOf(name, host, builds.path);
      using routes = new Routes(installation, behavior, host, subject);
      for await (const [route, observed] of routes.all()) {
        cells++;
        const [expected, actual] = [verdict, observed].map(formatVerdict);
        if (actual !== expected) {
          disagreements.push(
            `${name} on ${host} by ${route}: ${actual} instead of ${expected}\n` +
              observed.text.slice(0, MAX_QUOTED),
          );
        }
        if (!takesEveryRoute(name, host)) break;
      }
    }
  }

  await Promise.all(lanes.map(runLane));
  assert.ok(cells > 0, "MATRIX_ONLY selects no cell.");
  const count = `${disagreements.length} of ${cells} cells disagree.`;
  assert.ok(
    disagreements.length === 0,
    [count, ...disagreements.sort()].join("\n\n"),
  );
}

Deno.test(
  "matrix: every node gets one verdict on every host and by every route",
  needs("slow", "linux-x64", "cc", "clang-wasi", "python3"),
  () => {
    // Real processes mostly wait, so they overlap with the simulations. Lanes
    // that share an iterator divide its work.
    const real = pairsOn(["process"]).values();
    const simulated = pairsOn(HOSTS.filter((host) => host !== "process"))
      .values();
    return assertAgreement([real, real, simulated, simulated]);
  },
);

Deno.test("matrix: the manual lists the exceptions", () => {
  const page = new URL("../../../../docs/differences.md", import.meta.url);
  const section =
    /(?<=<!-- exceptions of the matrix -->).*?(?=<!-- until here -->)/s;
  const text = Deno.readTextFileSync(page);
  assert.match(text, section);
  const list = EXCEPTIONS.map(({ reason }) => `- ${reason}\n`).join("");
  const formatted = execFileSync(Deno.execPath(), ["fmt", "--ext=md", "-"], {
    input: list,
    encoding: "utf8",
  });
  assertFileText(page, text.replace(section, () => `\n\n${formatted}\n`));
});
