/**
 * Prints the slowest tests and files in a report from `deno test --junit-path`.
 * No reporter of Deno sorts them by duration.
 *
 * @module
 */
const COUNT = 10;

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
  console.log(`The slowest ${title}, in seconds beside the other tests:`);
  for (const { label, time } of totals.slice(0, COUNT)) {
    console.log(`${time.toFixed(1).padStart(6)}  ${label}`);
  }
}

if (import.meta.main) {
  const tests = testsIn(Deno.readTextFileSync(Deno.args[0]));
  printSlowest(
    "tests",
    Map.groupBy(tests, ({ file, name }) => `${file}: ${name}`),
  );
  printSlowest("test files", Map.groupBy(tests, ({ file }) => file));
}
