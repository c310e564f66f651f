/**
 * Reads and creates real files. Unlike `node:fs`, these functions accept paths
 * that are not valid UTF-8, in the form that `path_bytes.ts` describes.
 *
 * @module
 */
import { Block, check, libc, OPEN, syscall } from "./libc.ts";
import { encodePathInto, PATH_MAX } from "./path_bytes.ts";
import { SYS } from "./syscalls.ts";

const pathBuffers = [new Block(PATH_MAX), new Block(PATH_MAX)];

/** Makes a call whose arguments are numbers and at most two paths. */
function call(number: number, ...args: readonly (string | number)[]): number {
  const unused = [...pathBuffers];
  return syscall(
    number,
    ...args.map((argument) => {
      if (typeof argument === "number") return argument;
      const { bytes, address } = unused.pop()!;
      encodePathInto(argument, bytes);
      return address;
    }),
  );
}

function withFile<T>(path: string, flags: number, use: (fd: number) => T): T {
  const fd = call(SYS.open, path, flags | OPEN.CLOEXEC, 0o600);
  check(fd, `open ${path}`);
  try {
    return use(fd);
  } finally {
    libc.close(fd);
  }
}

/** Reads the bytes from `start` to `end`, or to the end of a shorter file. */
export function readRange(
  path: string,
  start: number,
  end: number,
): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(end - start);
  const size = withFile(
    path,
    OPEN.RDONLY,
    (fd) => libc.pread(fd, bytes, BigInt(bytes.length), BigInt(start)),
  );
  return bytes.subarray(0, check(size, `read ${path}`));
}

export function createFile(
  path: string,
  content: Uint8Array<ArrayBuffer>,
  mode: number,
): void {
  withFile(path, OPEN.RDWR | OPEN.CREAT | OPEN.TRUNC, (fd) => {
    for (let at = 0; at < content.length;) {
      const rest = content.subarray(at);
      at += check(libc.write(fd, rest, BigInt(rest.length)), `write ${path}`);
    }
  });
  check(call(SYS.chmod, path, mode), `chmod ${path}`);
}

export function createFolder(path: string, mode: number): void {
  check(call(SYS.mkdir, path, mode), `mkdir ${path}`);
}

export function createLink(
  kind: "link" | "symlink",
  target: string,
  path: string,
): void {
  check(call(SYS[kind], target, path), `${kind} ${path}`);
}

/** Removes a file or an empty folder, and returns whether that succeeded. */
export const remove = (path: string): boolean =>
  call(SYS.unlink, path) === 0 || call(SYS.rmdir, path) === 0;
