/**
 * Prints the slowest tests and files in a report from `deno test --junit-path`.
 * No reporter of Deno sorts them by duration. If the run has measured CPU time, the
 * costliest files follow.
 *
 * @module
 */
import { existsSync } from "node:fs";

const COUNT = 10;

/** Returns the file beside a report that has the CPU time of each test. */
export const cpuFileOf = (report: string): string => `${report}.cpu.json`;

interface Took {
  readonly name: string;
  readonly file: string;
  /** The duration in seconds. */
  readonly time: number;
}

const entities: Readonly<Record<string, string>> = {
  quot: '"',
  apos: "'",
  lt: "<",
  gt: ">",
  amp: "&",
};

const unescape = (text: string): string =>
  text.replaceAll(/&(\w+);/g, (all, name) => entities[name] ?? all);

/** Returns the tests of a report. Steps count toward their test. */
function testsIn(junit: string): Took[] {
  const cases = junit.matchAll(
    /<testcase name="([^"]*)" classname="([^"]*)" time="([\d.]+)"/g,
  );
  const all = [...cases].map(([, name, file, time]): Took => ({
    name: unescape(name),
    file: unescape(file),
    time: Number(time),
  }));
  const names = new Set(all.map(({ name }) => name));
  return all
    .filter(({ name }) => !names.has(name.slice(0, name.lastIndexOf(" > "))));
}

function printSlowest(title: string, groups: Map<string, Took[]>): void {
  const totals = Array.from(groups, ([label, tests]) => ({
    label,
    time: tests.reduce((sum, { time }) => sum + time, 0),
  })).sort((a, b) => b.time - a.time);
  console.log(title);
  for (const { label, time } of totals.slice(0, COUNT)) {
    console.log(`${time.toFixed(1).padStart(6)}  ${label}`);
  }
}

if (import.meta.main) {
  const tests = testsIn(Deno.readTextFileSync(Deno.args[0]));
  printSlowest(
    "The slowest tests, in seconds beside the other tests:",
    Map.groupBy(tests, ({ file, name }) => `${file}: ${name}`),
  );
  const byFile = (tests: Took[]) => Map.groupBy(tests, ({ file }) => file);
  printSlowest(
    "The slowest test files, in seconds beside the other tests:",
    byFile(tests),
  );
  const cpuFile = cpuFileOf(Deno.args[0]);
  if (existsSync(cpuFile)) {
    const seconds = new Map<string, number>(
      JSON.parse(Deno.readTextFileSync(cpuFile)),
    );
    printSlowest(
      "The costliest test files, in CPU seconds:",
      byFile(
        tests.map((test) => ({ ...test, time: seconds.get(test.name) ?? 0 })),
      ),
    );
  }
}
