/**
 * Fails if `glomers/testing` changes anything in a test's process that is not
 * listed here. It runs on Deno and Node.js, in a project with the package.
 */
import assert from "node:assert/strict";
import crypto from "node:crypto";
import { EventEmitter } from "node:events";
import fs from "node:fs";
import { createRequire } from "node:module";
import process from "node:process";
import stream from "node:stream";
import timers from "node:timers";
import timerPromises from "node:timers/promises";
import { inspect } from "node:util";
// Deno changes globals of its own when it loads these.
import "node:console";
import "node:worker_threads";

/** Returns the paths of some properties of an object. */
const members = (owner, names) =>
  names.trim().split(/\s+/).map((name) => owner ? `${owner}.${name}` : name);

const TIMERS = `setTimeout setInterval setImmediate
  clearTimeout clearInterval clearImmediate`;

/** A package may save any of these, so the import itself must replace them. */
const AT_IMPORT = [
  ...members(
    "",
    `${TIMERS} queueMicrotask process.nextTick AbortSignal.timeout`,
  ),
  ...members("", "Date Date.now Date.prototype.constructor"),
  ...members("", "Performance.prototype.now Math.random"),
  ...members("Crypto.prototype", "getRandomValues randomUUID"),
  ...members(
    "Temporal.Now",
    "instant plainDateISO plainDateTimeISO plainTimeISO zonedDateTimeISO",
  ),
];

const FILE_FUNCTIONS = members(
  "",
  `access appendFile copyFile cp create createReadStream createWriteStream lstat
  mkdir mkdtemp open opendir readDir readFile readTextFile readdir readlink
  remove rename rm rmdir stat truncate unlink watch writeFile writeTextFile`,
).map((name) => `${name} ${name}Sync`).join(" ");

/** The guards of a search that runs in the test's process. */
const AT_SEARCH = [
  ...members(
    "",
    `BroadcastChannel EventSource File MessageChannel PerformanceMark
    PerformanceObserver WebSocket Worker`,
  ).flatMap((name) => [name, `${name}.prototype.constructor`]),
  ...members(
    "",
    `addEventListener alert caches close confirm dispatchEvent fetch localStorage
    prompt removeEventListener sessionStorage stdout.write URL.createObjectURL
    Event.prototype.timeStamp Reflect.defineProperty`,
  ),
  "require.extensions..json",
  ...members("Atomics", "wait waitAsync"),
  ...members(
    "console",
    "assert debug error info log time timeEnd timeLog warn",
  ),
  ...members("Deno", `args env exit ${FILE_FUNCTIONS}`),
  ...members("Intl.DateTimeFormat.prototype", "format formatToParts"),
  ...members(
    "Navigator.prototype",
    "gpu hardwareConcurrency language languages locks",
  ),
  ...members("Object", "defineProperties defineProperty"),
  ...members(
    "Performance.prototype",
    `eventLoopUtilization getEntries getEntriesByName getEntriesByType mark
    measure timeOrigin timerify toJSON`,
  ),
  ...members("process", "argv emit env exit hrtime hrtime.bigint uptime"),
  ...Object.getOwnPropertyNames(SubtleCrypto.prototype)
    .filter((name) => name !== "constructor")
    .map((name) => `SubtleCrypto.prototype.${name}`),
  ...members("WebAssembly", "compile instantiate"),
  ...members(
    "node:crypto",
    "getRandomValues randomBytes randomFill randomFillSync randomInt randomUUID",
  ),
  ...members("node:fs", FILE_FUNCTIONS),
  ...members("node:fs/promises", FILE_FUNCTIONS),
  ...members("node:timers", TIMERS),
  ...members("node:timers/promises", "setImmediate setInterval setTimeout"),
];

/** The objects to watch, and how many levels of their properties to include. */
const ROOTS = [
  ["stdout", process.stdout, 0],
  ["stderr", process.stderr, 0],
  ["process", process, 1],
  ["stream", stream, 2],
  ["EventEmitter", EventEmitter, 1],
  ["require.extensions", createRequire(import.meta.url).extensions, 0],
  ["node:crypto", crypto, 0],
  ["node:fs", fs, 0],
  ["node:fs/promises", fs.promises, 0],
  ["node:timers", timers, 0],
  ["node:timers/promises", timerPromises, 0],
  ["performance", performance, 0],
  ["", globalThis, 3],
];

/** Names each object once, by its shortest path. */
function findOwners() {
  // The runtimes define `atob` and some classes when they are first read.
  for (const name of Object.getOwnPropertyNames(globalThis)) {
    if (/^[A-Z]|^atob$/.test(name)) Reflect.get(globalThis, name);
  }
  const names = new Map(ROOTS.map(([name, root]) => [root, name]));
  const queue = [...ROOTS];
  for (const [name, owner, depth] of queue) {
    if (depth === 0) continue;
    const descriptors = Object.getOwnPropertyDescriptors(owner);
    for (const [key, { value }] of Object.entries(descriptors)) {
      // The runtime's listeners change whenever a thread starts.
      if (key === "_events") continue;
      if (Object(value) !== value || names.has(value)) continue;
      names.set(value, name ? `${name}.${key}` : key);
      queue.push([names.get(value), value, depth - 1]);
    }
  }
  return names;
}

const OWNERS = findOwners();

/** Returns the code and the attributes of every property that has code. */
function snapshot() {
  const properties = new Map();
  for (const [owner, name] of OWNERS) {
    const descriptors = Object.getOwnPropertyDescriptors(owner);
    for (const key of Reflect.ownKeys(descriptors)) {
      const { value, get, set, ...attributes } = descriptors[key];
      const code = typeof value === "function" ? value : get ?? set;
      // A new variable of the global object counts even if it is only data.
      if (code === undefined && owner !== globalThis) continue;
      const path = name ? `${name}.${String(key)}` : String(key);
      // In Deno 2.9, this attribute sometimes flips although no code redefines it.
      if (path === "queueMicrotask") delete attributes.enumerable;
      properties.set(path, [code, JSON.stringify(attributes)]);
    }
  }
  return properties;
}

/** Lists the global classes that are the `constructor` of their instances. */
const consistentClasses = () =>
  Object.entries(Object.getOwnPropertyDescriptors(globalThis))
    .filter(([, { value }]) => value && value.prototype?.constructor === value)
    .map(([name]) => name).filter((name) => /^[A-Z]/.test(name));

const CLASSES = consistentClasses();

/** Asserts that the replacements behave like the originals outside a node. */
function assertOrdinary() {
  const consistent = consistentClasses();
  assert.deepEqual(CLASSES.filter((name) => !consistent.includes(name)), []);
  assert.equal(inspect(new Date(0)), "1970-01-01T00:00:00.000Z");
  assert.deepEqual([Date.now.name, Math.random.length], ["now", 0]);
  const { now } = Date;
  Date.now = () => 0;
  const year = new Intl.DateTimeFormat("en", { year: "numeric" }).format();
  const dates = [new Date(), new Date(Date()), new Date(year)];
  Date.now = now;
  assert.ok(dates.every((date) => date.getFullYear() > 2000), `${dates}`);
}

/** Performs a step, and asserts that it changes only the listed properties. */
async function assertChanges(listed, step) {
  const before = snapshot();
  const result = await step();
  const after = snapshot();
  const changed = [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) =>
      [0, 1].some((i) => before.get(name)?.[i] !== after.get(name)?.[i])
    );
  assert.deepEqual(changed.filter((name) => !listed.includes(name)), []);
  assertOrdinary();
  return result;
}

const echo = (node) =>
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
const options = { workload: "echo", timeLimit: 1 };
fs.writeFileSync("footprint_node.mjs", `export default ${echo};`);
const file = new URL("./footprint_node.mjs", import.meta.url);

const { simulate, TestCluster } = await assertChanges(
  AT_IMPORT,
  () => import("glomers/testing"),
);
const PermanentDate = Date;
await assertChanges([], () => new TestCluster(echo).pass(10));
await assertChanges([], () => simulate(file, options));
await assertChanges(AT_SEARCH, () => simulate(echo, options));
await assertChanges([], async () => (await TestCluster.load(file)).pass(10));
assert.equal(Date, PermanentDate);
