/**
 * WASI's calls for files and folders, on a simulated disk.
 *
 * @module
 */
import {
  type Entry,
  Folder,
  type Naming,
  type SimulatedFolders,
} from "../disk/simulated_folders.ts";
import { SimulatedFile } from "../disk/simulated_file.ts";
import {
  type Calls,
  errno,
  kind,
  type ModuleMemory,
  openedAs,
} from "./wasi_abi.ts";

/** What a call did not do, by WASI's number. */
class Refusal extends Error {
  constructor(readonly code: number) {
    super(`errno ${code}`);
  }
}

/** What {@linkcode WasiFiles} needs beside the disk. */
export interface FilesWorld {
  /** ns since 1970 */
  now(): bigint;
  /** Suspends the module for a time, in ms. */
  pass(ms: number, then: () => number): Promise<number>;
}

/** A file or folder that is open. */
interface Opened {
  readonly entry: Entry;
  flags: number;
  /** Where the next byte is read or written. */
  at: number;
  /** Of a folder, what was in it when its list was begun. */
  list?: readonly (readonly [string, Entry])[];
}

/** The first number behind stdin, stdout and stderr: the disk's root. */
const ROOT = 3;
/** How a file is to be opened. */
const [CREATE, FOLDER, NEW, EMPTY] = [1, 2, 4, 8];
/** Bytes before the name of an entry in a folder's list. */
const HEAD = 24;

const encoder = new TextEncoder();

export class WasiFiles {
  readonly #opened: Map<number, Opened>;
  /** Whether a write found no room. */
  isFull = false;

  constructor(
    private readonly memory: ModuleMemory,
    private readonly disk: SimulatedFolders,
    private readonly world: FilesWorld,
  ) {
    this.#opened = new Map([[ROOT, { entry: disk.root, flags: 0, at: 0 }]]);
  }

  /** By their names; those that take a file's number are for 3 and above. */
  get calls(): Calls {
    const { memory } = this;
    const told = (at: number, value: number) => {
      memory.data.setUint32(at, value, true);
      return errno.ok;
    };
    const toldLong = (at: number, value: number) => {
      memory.data.setBigUint64(at, BigInt(value), true);
      return errno.ok;
    };
    const calls: Calls = {
      fd_prestat_get: (fd: number, at: number) => {
        if (fd !== ROOT) return errno.badFile;
        memory.clear(at, 8);
        return told(at + 4, 1);
      },
      fd_prestat_dir_name: (fd: number, at: number, length: number) => {
        if (fd !== ROOT) return errno.badFile;
        memory.bytes(at, length).set(encoder.encode("/").subarray(0, length));
        return errno.ok;
      },
      path_open: (
        fd: number,
        _follow: number,
        path: number,
        length: number,
        how: number,
        _rights: bigint,
        _inherited: bigint,
        flags: number,
        at: number,
      ) => told(at, this.#open(this.#place(fd, path, length), how, flags)),
      fd_close: (fd: number) => {
        this.#of(fd);
        this.#opened.delete(fd);
        return errno.ok;
      },
      fd_renumber: (fd: number, to: number) => {
        this.#opened.set(to, this.#of(fd));
        if (fd !== to) this.#opened.delete(fd);
        return errno.ok;
      },
      fd_read: (fd: number, list: number, count: number, at: number) => {
        const opened = this.#of(fd);
        const size = this.#read(this.#file(fd), list, count, opened.at);
        opened.at += size;
        return told(at, size);
      },
      fd_pread: (
        fd: number,
        list: number,
        count: number,
        from: bigint,
        at: number,
      ) => told(at, this.#read(this.#file(fd), list, count, Number(from))),
      fd_write: (fd: number, list: number, count: number, at: number) => {
        const opened = this.#of(fd);
        const file = this.#file(fd);
        if (opened.flags & openedAs.append) opened.at = file.length;
        const size = this.#write(file, list, count, opened.at);
        opened.at += size;
        return this.#written(opened, told(at, size));
      },
      fd_pwrite: (
        fd: number,
        list: number,
        count: number,
        from: bigint,
        at: number,
      ) => {
        const size = this.#write(this.#file(fd), list, count, Number(from));
        return this.#written(this.#of(fd), told(at, size));
      },
      fd_seek: (fd: number, by: bigint, from: number, at: number) => {
        const opened = this.#of(fd);
        const start = [0, opened.at, this.#file(fd).length][from];
        const to = start === undefined ? -1 : start + Number(by);
        if (to < 0) return errno.invalid;
        opened.at = to;
        return toldLong(at, to);
      },
      fd_tell: (fd: number, at: number) => toldLong(at, this.#of(fd).at),
      fd_sync: (fd: number) => this.#sync(this.#of(fd).entry),
      fd_datasync: (fd: number) => this.#sync(this.#of(fd).entry),
      fd_advise: () => errno.ok,
      fd_allocate: (fd: number, from: bigint, length: bigint) => {
        const file = this.#file(fd);
        return this.#resize(
          file,
          Math.max(file.length, Number(from + length)),
        );
      },
      fd_fdstat_get: (fd: number, at: number) => {
        const { entry, flags } = this.#of(fd);
        return memory.tellOpened(at, kindOf(entry), flags);
      },
      fd_fdstat_set_flags: (fd: number, flags: number) => {
        this.#of(fd).flags = flags;
        return errno.ok;
      },
      fd_fdstat_set_rights: () => errno.ok,
      fd_filestat_get: (fd: number, at: number) =>
        this.#tell(this.#of(fd).entry, at),
      fd_filestat_set_size: (fd: number, size: bigint) =>
        this.#resize(this.#file(fd), Number(size)),
      fd_filestat_set_times: (fd: number, ...times: Times) =>
        this.#date(this.#of(fd).entry, times),
      fd_readdir: (
        fd: number,
        list: number,
        length: number,
        from: bigint,
        at: number,
      ) => {
        const opened = this.#of(fd);
        const { entry } = opened;
        if (!(entry instanceof Folder)) return errno.noFolder;
        // Or who removes what it has read would miss some of the rest.
        if (from === 0n) opened.list = [...entry.entries];
        const { list: entries = [] } = opened;
        const bytes = memory.bytes(list, length);
        return told(at, this.#list(entries, bytes, Number(from)));
      },
      path_filestat_get: (
        fd: number,
        _follow: number,
        path: number,
        length: number,
        at: number,
      ) => this.#tell(existing(this.#place(fd, path, length)), at),
      path_filestat_set_times: (
        fd: number,
        _follow: number,
        path: number,
        length: number,
        ...times: Times
      ) => this.#date(existing(this.#place(fd, path, length)), times),
      path_create_directory: (fd: number, path: number, length: number) => {
        const place = this.#place(fd, path, length);
        if (place.entry) return errno.exists;
        this.disk.name({ ...place, entry: new Folder() });
        return errno.ok;
      },
      path_unlink_file: (fd: number, path: number, length: number) => {
        const place = this.#place(fd, path, length);
        if (existing(place) instanceof Folder) return errno.isFolder;
        this.disk.name({ ...place, entry: undefined });
        return errno.ok;
      },
      path_remove_directory: (fd: number, path: number, length: number) => {
        const place = this.#place(fd, path, length);
        const entry = existing(place);
        if (!(entry instanceof Folder)) return errno.noFolder;
        if (entry === this.disk.root) return errno.notAllowed;
        if (entry.entries.size > 0) return errno.notEmpty;
        this.disk.name({ ...place, entry: undefined });
        return errno.ok;
      },
      path_rename: (
        fd: number,
        path: number,
        length: number,
        toFd: number,
        toPath: number,
        toLength: number,
      ) =>
        this.#rename(
          this.#place(fd, path, length),
          this.#place(toFd, toPath, toLength),
        ),
      path_link: (
        fd: number,
        _follow: number,
        path: number,
        length: number,
        toFd: number,
        toPath: number,
        toLength: number,
      ) => {
        const entry = existing(this.#place(fd, path, length));
        const to = this.#place(toFd, toPath, toLength);
        if (to.entry) return errno.exists;
        if (entry instanceof Folder) return errno.notAllowed;
        this.disk.name({ ...to, entry });
        return errno.ok;
      },
      path_readlink: () => errno.invalid, // there are none
    };
    return Object.fromEntries(
      Object.entries(calls).map(([name, call]) => [name, answering(call)]),
    );
  }

  #of(fd: number): Opened {
    const opened = this.#opened.get(fd);
    if (opened === undefined) throw new Refusal(errno.badFile);
    return opened;
  }

  #file(fd: number): SimulatedFile {
    const { entry } = this.#of(fd);
    if (entry instanceof Folder) throw new Refusal(errno.isFolder);
    return entry;
  }

  /** The place that a path leads to, whether there is anything or not. */
  #place(fd: number, at: number, length: number): Naming {
    const { entry } = this.#of(fd);
    const way: Naming[] = [];
    let here: Entry | undefined = entry;
    for (const name of this.memory.text(at, length).split("/")) {
      if (here === undefined) throw new Refusal(errno.noEntry);
      if (!(here instanceof Folder)) throw new Refusal(errno.noFolder);
      if (name === "" || name === ".") continue;
      if (name === "..") {
        if (way.length === 0) throw new Refusal(errno.notAllowed);
        here = way.pop()?.folder;
      } else {
        const next: Entry | undefined = here.entries.get(name);
        way.push({ folder: here, name, entry: next });
        here = next;
      }
    }
    return way.at(-1) ?? { folder: new Folder(), name: ".", entry };
  }

  #open(place: Naming, how: number, flags: number): number {
    let { entry } = place;
    if (entry === undefined) {
      if ((how & CREATE) === 0) throw new Refusal(errno.noEntry);
      entry = new SimulatedFile();
      this.disk.modified.set(entry, this.world.now());
      this.disk.name({ ...place, entry });
    } else if ((how & CREATE) && (how & NEW)) {
      throw new Refusal(errno.exists);
    }
    if (entry instanceof Folder) {
      if (how & (CREATE | EMPTY)) throw new Refusal(errno.isFolder);
    } else if (how & FOLDER) throw new Refusal(errno.noFolder);
    else if (how & EMPTY) this.#resize(entry, 0);
    let fd = ROOT;
    while (this.#opened.has(fd)) fd++;
    this.#opened.set(fd, { entry, flags, at: 0 });
    return fd;
  }

  #read(
    file: SimulatedFile,
    list: number,
    count: number,
    from: number,
  ): number {
    let total = 0;
    for (const part of this.memory.parts(list, count)) {
      const at = from + total;
      const piece = file.bytes.subarray(at, at + part.length);
      part.set(piece);
      total += piece.length;
    }
    return total;
  }

  /** Writes what there is room for. */
  #write(
    file: SimulatedFile,
    list: number,
    count: number,
    from: number,
  ): number {
    let total = 0;
    for (const part of this.memory.parts(list, count)) {
      const at = from + total;
      const over = Math.max(0, at + part.length - Math.max(at, file.length));
      const room = part.length - over + this.disk.roomFor(over);
      file.write(at, part.subarray(0, room));
      total += room;
      if (room < part.length) {
        this.isFull = true;
        if (total === 0) throw new Refusal(errno.noSpace);
        break;
      }
    }
    this.disk.modified.set(file, this.world.now());
    return total;
  }

  /** Some files are synced with each write. */
  #written(
    { entry, flags }: Opened,
    code: number,
  ): number | Promise<number> {
    return flags & openedAs.synced ? this.#sync(entry) : code;
  }

  #sync(entry: Entry): number | Promise<number> {
    const then = () => {
      this.disk.sync(entry);
      return errno.ok;
    };
    const ms = this.disk.latency();
    return ms === 0 ? then() : this.world.pass(ms, then);
  }

  #resize(file: SimulatedFile, size: number): number {
    const more = size - file.length;
    if (more > 0 && this.disk.roomFor(more) < more) {
      this.isFull = true;
      return errno.noSpace;
    }
    file.resize(size);
    this.disk.modified.set(file, this.world.now());
    return errno.ok;
  }

  #rename(from: Naming, to: Naming): number {
    const entry = existing(from);
    if (entry === to.entry) return errno.ok;
    if (entry instanceof Folder) {
      if (to.entry instanceof SimulatedFile) return errno.noFolder;
      if (to.entry && to.entry.entries.size > 0) return errno.notEmpty;
      if (contains(entry, to.folder)) return errno.invalid;
    } else if (to.entry instanceof Folder) return errno.isFolder;
    this.disk.name({ ...to, entry }, { ...from, entry: undefined });
    return errno.ok;
  }

  #tell(entry: Entry, at: number): number {
    return this.memory.tellFile(at, {
      kind: kindOf(entry),
      id: this.disk.idOf(entry),
      size: entry instanceof SimulatedFile ? entry.length : 0,
      modified: this.disk.modified.get(entry),
    });
  }

  #date(entry: Entry, [_read, written, how]: Times): number {
    const isNow = (how & 8) !== 0;
    if (isNow || how & 4) {
      this.disk.modified.set(entry, isNow ? this.world.now() : written);
    }
    return errno.ok;
  }

  /**
   * Fills a list with a folder's entries but for the first ones. The last one may
   * be cut off: whoever asks sees that there are more.
   */
  #list(
    entries: readonly (readonly [string, Entry])[],
    list: Uint8Array,
    from: number,
  ): number {
    let used = 0;
    for (const [i, [name, entry]] of entries.slice(from).entries()) {
      if (used === list.length) break;
      const text = encoder.encode(name);
      const bytes = new Uint8Array(HEAD + text.length);
      const data = new DataView(bytes.buffer);
      data.setBigUint64(0, BigInt(from + i + 1), true);
      data.setBigUint64(8, BigInt(this.disk.idOf(entry)), true);
      data.setUint32(16, text.length, true);
      data.setUint8(20, kindOf(entry));
      bytes.set(text, HEAD);
      const piece = bytes.subarray(0, list.length - used);
      list.set(piece, used);
      used += piece.length;
    }
    return used;
  }
}

/** The times to be set for a file: last read, last written, and which of them. */
type Times = [read: bigint, written: bigint, how: number];

const kindOf = (entry: Entry): number =>
  entry instanceof Folder ? kind.folder : kind.file;

function existing({ entry }: Naming): Entry {
  if (entry === undefined) throw new Refusal(errno.noEntry);
  return entry;
}

const contains = (folder: Folder, other: Folder): boolean =>
  folder === other ||
  folder.entries.values().some((it) =>
    it instanceof Folder && contains(it, other)
  );

/** What a call refuses, it answers with its number. */
const answering =
  (call: (...args: never[]) => unknown) => (...args: never[]) => {
    try {
      return call(...args);
    } catch (error) {
      if (error instanceof Refusal) return error.code;
      throw error;
    }
  };
