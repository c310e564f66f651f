/**
 * Measures the CPU time of each test on Linux. Many tests share a process, so this
 * samples each of its threads, with the processes that the thread has started. It
 * misses the last moments of those processes, and the orphans among them.
 *
 * @module
 */
import { basename } from "node:path";
import { read } from "../system/processes.ts";

/** The time between two samples, in ms. */
const INTERVAL = 250;
/** The unit of times in `/proc`. */
const TICKS_PER_SECOND = 100;

/** Matches the result of a test, which names the module of its thread. */
const RESULT = /^(\S.*?) => (.*) \.\.\. (?:ok|FAILED)\b/;

/** Returns the sum of some times in a `stat` file, counted from that in user mode. */
function secondsIn(path: string, fields: number): number {
  const times = read(path).replace(/.*\) /s, "").split(" ").slice(
    11,
    11 + fields,
  );
  return times.reduce((sum, ticks) => sum + Number(ticks), 0) /
    TICKS_PER_SECOND;
}

const childrenOf = (thread: string): string[] =>
  read(`/proc/${thread}/children`).match(/\d+/g) ?? [];

/** Returns the CPU time of a process and its descendants, or 0 once it has ended. */
function secondsOfTree(pid: string): number {
  let threads: string[];
  try {
    threads = [...Deno.readDirSync(`/proc/${pid}/task`)].map(({ name }) =>
      name
    );
  } catch {
    return 0;
  }
  return threads.flatMap((thread) => childrenOf(`${pid}/task/${thread}`))
    .reduce(
      (sum, child) => sum + secondsOfTree(child),
      secondsIn(`/proc/${pid}/stat`, 4),
    );
}

/** A thread that runs tests. */
class Thread {
  /** The time that no test has been charged with yet. */
  uncharged = 0;

  /**
   * @param path the thread's folder in `/proc`
   * @param seen the highest time that was seen for each thread and process. All
   * threads share it, because one that ends leaves its children to another.
   */
  constructor(
    private readonly path: string,
    private readonly seen: Map<string, number>,
  ) {}

  sample(): void {
    this.#note(this.path, secondsIn(`/proc/${this.path}/stat`, 2));
    for (const pid of childrenOf(this.path)) {
      this.#note(pid, secondsOfTree(pid));
    }
  }

  #note(key: string, seconds: number): void {
    const before = this.seen.get(key) ?? 0;
    if (seconds <= before) return;
    this.seen.set(key, seconds);
    this.uncharged += seconds - before;
  }
}

export class CpuMeter implements Disposable {
  /** The flag that makes each thread of `deno test` announce itself. */
  readonly flag: string;
  readonly #announcements: string;
  /** The threads by their folders. Deno may run several modules in one thread. */
  readonly #threads = new Map<string, Thread>();
  readonly #threadOfModule = new Map<string, Thread>();
  readonly #seen = new Map<string, number>();
  readonly #seconds = new Map<string, number>();
  readonly #timer = setInterval(() => this.#sample(), INTERVAL);

  /**
   * @param folder a temporary folder
   * @param output the JSON file for the CPU seconds by the name of the test
   */
  constructor(folder: string, private readonly output: string) {
    this.#announcements = `${folder}/threads`;
    const module = `${folder}/announce_test.ts`;
    Deno.writeTextFileSync(
      module,
      `const line = Deno.readLinkSync("/proc/thread-self") + " " + Deno.mainModule + "\\n";
      Deno.writeTextFileSync(${
        JSON.stringify(this.#announcements)
      }, line, { append: true });`,
    );
    this.flag = `--preload=${module}`;
  }

  #readAnnouncements(): void {
    const lines = read(this.#announcements).matchAll(/(\S+) (.*)\n/g);
    for (const [, path, module] of lines) {
      const thread = this.#threads.getOrInsertComputed(
        path,
        () => new Thread(path, this.#seen),
      );
      this.#threadOfModule.set(basename(module), thread);
    }
  }

  #sample(): void {
    this.#readAnnouncements();
    for (const thread of this.#threads.values()) thread.sample();
  }

  /** Reads a line of Deno's report, and charges a finished test with its thread's time. */
  read(line: string): void {
    const [, module, name] = RESULT.exec(line) ?? [];
    if (module === undefined) return;
    if (!this.#threadOfModule.has(basename(module))) this.#readAnnouncements();
    const thread = this.#threadOfModule.get(basename(module));
    if (thread === undefined) return;
    thread.sample();
    this.#seconds.set(name, (this.#seconds.get(name) ?? 0) + thread.uncharged);
    thread.uncharged = 0;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    Deno.writeTextFileSync(this.output, JSON.stringify([...this.#seconds]));
  }
}
