/**
 * Exclusive file locks with a timeout, on every supported version of Deno.
 *
 * @module
 */

/**
 * An open file. `tryLockSync` is optional because Deno 2.2 and 2.5 do not have
 * it.
 */
interface LockableFile {
  lockSync(exclusive: boolean): void;
  tryLockSync?(exclusive: boolean): boolean;
  close(): void;
}

/** The pause between two attempts to take a lock, in ms. */
const RETRY_INTERVAL = 50;

/** The longest time that a worker may take to start, in ms. */
const WORKER_START_TIMEOUT = 30_000;

/**
 * The states that the worker in `becomesFree` reports through shared memory.
 */
const ProbeState = { starting: 0, waiting: 1, free: 2 } as const;

/**
 * Locks a file until this process ends, creating the file if necessary.
 *
 * @param timeout how long to wait for another process to release the lock, in
 * ms
 * @returns false if another process still holds the lock after the timeout
 */
export function lockFile(path: string, timeout: number): boolean {
  const file: LockableFile = Deno.openSync(path, { write: true, create: true });
  if (file.tryLockSync !== undefined) {
    for (let waited = 0; waited <= timeout; waited += RETRY_INTERVAL) {
      if (file.tryLockSync(true)) return true;
      Atomics.wait(sharedInteger(), 0, 0, RETRY_INTERVAL);
    }
  } else if (becomesFree(path, timeout)) {
    // If another process takes the lock first, this call blocks until that
    // process exits.
    file.lockSync(true);
    return true;
  }
  file.close();
  return false;
}

/**
 * Waits until no other process holds a file's lock. `lockSync` has no timeout,
 * so a worker makes the blocking call instead, and releases the lock as soon as
 * it has acquired it.
 */
function becomesFree(path: string, timeout: number): boolean {
  const source = `self.onmessage = ({ data: { path, state } }) => {
    const report = (value) => {
      Atomics.store(state, 0, value);
      Atomics.notify(state, 0);
    };
    const file = Deno.openSync(path, { write: true });
    report(${ProbeState.waiting});
    file.lockSync(true);
    file.close();
    report(${ProbeState.free});
  };`;
  const url = `data:text/javascript,${encodeURIComponent(source)}`;
  const worker = new Worker(url, { type: "module" });
  const state = sharedInteger();
  worker.postMessage({ path, state });
  const started = Atomics.wait(
    state,
    0,
    ProbeState.starting,
    WORKER_START_TIMEOUT,
  );
  Atomics.wait(state, 0, ProbeState.waiting, timeout);
  worker.terminate();
  if (started === "timed-out") {
    throw new Error(`the worker that locks ${path} did not start`);
  }
  return Atomics.load(state, 0) === ProbeState.free;
}

function sharedInteger(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
}
