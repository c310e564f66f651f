/**
 * Replaces `node:fs`. When Deno's API fails, most of these functions repeat the
 * operation with the real module, so that the caller receives the usual error.
 *
 * @module
 */
import { forwarded } from "./on_demand.ts";

const real = <Result>(name: string) => forwarded<Result>("node:fs", name);

export const appendFileSync = real("appendFileSync");
export const readFileSync = real("readFileSync");
export const realpathSync = real("realpathSync");
export const renameSync = real("renameSync");
export const rmdirSync = real("rmdirSync");

/** The number of bytes that a stream reads at once, as in Node.js. */
const CHUNK_SIZE = 1 << 16;

/** The open modes that need no real module. */
const MODES: ReadonlyMap<unknown, Deno.OpenOptions> = new Map([
  ["r", { read: true }],
  ["a", { append: true, create: true }],
  ["w", { write: true, create: true, truncate: true }],
]);

/**
 * The files that Deno's API opened. That API does not reveal descriptors, so
 * these files get negative numbers, which no real descriptor has.
 */
const files = new Map<number, Deno.FsFile>();
let lastDescriptor = 0;

const standardStreams = new Map([[1, Deno.stdout], [2, Deno.stderr]]);

/** Returns the result of `quick`, or that of `fallback` if `quick` throws. */
function attempt<T>(quick: () => T, fallback: () => T): T {
  try {
    return quick();
  } catch {
    return fallback();
  }
}

export function existsSync(path: string | URL): boolean {
  return attempt(() => Boolean(Deno.statSync(path)), () => false);
}

/** Returns only the type and the size of a file. */
export function statSync(path: string, options?: object): unknown {
  return attempt<unknown>(() => {
    const { isFile, isDirectory, size } = Deno.statSync(path);
    return { isFile: () => isFile, isDirectory: () => isDirectory, size };
  }, () => real("statSync")(path, options));
}

/** With `withFileTypes`, returns only the name and the type of each entry. */
export function readdirSync(
  path: string,
  options?: { withFileTypes?: boolean; recursive?: boolean },
): unknown {
  const original = () => real("readdirSync")(path, options);
  if (!options?.withFileTypes || options.recursive) return original();
  return attempt<unknown>(
    () =>
      Array.from(Deno.readDirSync(path), (entry) => ({
        name: entry.name,
        isFile: () => entry.isFile,
        isDirectory: () => entry.isDirectory,
        isSymbolicLink: () => entry.isSymlink,
      })),
    original,
  );
}

/** Returns the path if the folder is new, and otherwise undefined. */
export function mkdirSync(path: string, options?: Deno.MkdirOptions): unknown {
  return attempt<unknown>(() => {
    const isNew = !existsSync(path);
    Deno.mkdirSync(path, options);
    return isNew ? path : undefined;
  }, () => real("mkdirSync")(path, options));
}

export function rmSync(path: string, options?: { force?: boolean }): void {
  try {
    if (Deno.lstatSync(path).isSymlink) return Deno.removeSync(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound && options?.force) return;
  }
  real("rmSync")(path, options);
}

/** Throws Deno's errors, because every new store causes one. */
export function readlinkSync(path: string): string {
  return Deno.readLinkSync(path);
}

export function symlinkSync(target: string, link: string): void {
  attempt(
    () => Deno.symlinkSync(target, link),
    () => real("symlinkSync")(target, link),
  );
}

export function writeFileSync(
  path: string,
  data: unknown,
  options?: unknown,
): void {
  const fallback = () => real("writeFileSync")(path, data, options);
  if (typeof data !== "string" || options !== undefined) fallback();
  else attempt(() => Deno.writeTextFileSync(path, data), fallback);
}

export function openSync(path: string, mode: unknown = "r"): number {
  const fallback = () => real<number>("openSync")(path, mode);
  const options = MODES.get(mode);
  if (options === undefined) return fallback();
  return attempt(() => {
    lastDescriptor--;
    files.set(lastDescriptor, Deno.openSync(path, options));
    return lastDescriptor;
  }, fallback);
}

export function readSync(
  descriptor: number,
  bytes: Uint8Array,
  offset = 0,
  length = bytes.length - offset,
  position: number | null = null,
): number {
  const file = files.get(descriptor);
  if (file === undefined) {
    return real<number>("readSync")(
      descriptor,
      bytes,
      offset,
      length,
      position,
    );
  }
  const read = () =>
    file.readSync(bytes.subarray(offset, offset + length)) ?? 0;
  if (position === null) return read();
  const before = file.seekSync(0, Deno.SeekMode.Current);
  file.seekSync(position, Deno.SeekMode.Start);
  const size = read();
  file.seekSync(before, Deno.SeekMode.Start);
  return size;
}

export function writeSync(
  descriptor: number,
  bytes: Uint8Array,
  offset = 0,
  length = bytes.length - offset,
): number {
  const piece = bytes.subarray(offset, offset + length);
  const file = files.get(descriptor);
  if (file !== undefined) return file.writeSync(piece);
  const fallback = () => real<number>("writeSync")(descriptor, piece);
  const stream = standardStreams.get(descriptor);
  if (stream === undefined) return fallback();
  return attempt(() => stream.writeSync(piece), fallback);
}

export function closeSync(descriptor: number): void {
  const file = files.get(descriptor);
  if (file === undefined) real("closeSync")(descriptor);
  else file.close();
  files.delete(descriptor);
}

/** Returns a stream that supports only iteration, unless it has options. */
export function createReadStream(
  path: string,
  options?: unknown,
): AsyncIterable<unknown> {
  if (options === undefined) return chunksOf(path);
  return real<AsyncIterable<unknown>>("createReadStream")(path, options);
}

async function* chunksOf(path: string): AsyncGenerator<Uint8Array> {
  const descriptor = openSync(path);
  try {
    for (;;) {
      const chunk = new Uint8Array(CHUNK_SIZE);
      const size = readSync(descriptor, chunk);
      if (size === 0) return;
      yield chunk.subarray(0, size);
    }
  } finally {
    closeSync(descriptor);
  }
}
