/**
 * A node's timers, and the count of its async work that is still running.
 *
 * @module
 */
import { type Owner, type Runtime, type Timer } from "./runtime.ts";

/** The implementation of `node.sleep`, `after`, `every` and `settled`. */
export class Tasks {
  #unfinished = 0;
  /** The callbacks that wait until no work is unfinished. */
  readonly #idle: (() => void)[] = [];

  /** @param onError receives the exceptions of tasks */
  constructor(
    private readonly node: Owner,
    private readonly runtime: Runtime,
    private readonly onError: (error: unknown) => void,
  ) {}

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason);
      const end = (settle: () => void) => {
        timer.cancel();
        signal?.removeEventListener("abort", abort);
        this.runtime.onAsync?.();
        settle();
      };
      const abort = () => end(() => reject(signal?.reason));
      const timer = this.runtime.setTimer(() => end(resolve), ms);
      signal?.addEventListener("abort", abort);
    });
  }

  after(ms: number, task: () => unknown): Timer {
    checkTask("after", task);
    return this.runtime.setTimer(() => this.#run(task), ms);
  }

  every(ms: number, task: () => unknown): Timer {
    checkTask("every", task);
    if (!(ms > 0)) {
      throw new RangeError(
        `node.every requires an interval above 0 ms, got ${ms}`,
      );
    }
    let timer: Timer;
    const next = () => {
      timer = this.node.after(ms * (0.75 + this.node.random() / 2), () => {
        next();
        return task();
      });
    };
    next();
    return { cancel: () => timer.cancel() };
  }

  #run(task: () => unknown): void {
    try {
      const result = task();
      if (result instanceof Promise) {
        this.track(result.catch(this.onError));
      }
    } catch (error) {
      this.onError(error);
    }
  }

  /** Makes {@linkcode settled} wait for work, which must not reject. */
  track(work: Promise<unknown>): void {
    this.#unfinished++;
    this.runtime.onAsync?.();
    work.then(() => {
      if (--this.#unfinished === 0) this.#idle.splice(0).forEach((f) => f());
    });
  }

  async settled(): Promise<void> {
    while (this.#unfinished > 0) {
      await new Promise<void>((resolve) => this.#idle.push(resolve));
    }
  }
}

/**
 * Throws if the task is not a function. The arguments are easy to swap, because
 * `setTimeout` takes them in the opposite order.
 */
function checkTask(method: string, task: unknown): void {
  if (typeof task === "function") return;
  throw new TypeError(
    `node.${method} takes the delay first and then the function: ` +
      `node.${method}(100, () => ...)`,
  );
}
