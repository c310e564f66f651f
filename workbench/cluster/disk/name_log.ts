/**
 * The folders of a simulated disk, and the undo log of their unsynced changes.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { type Rules } from "./file_systems.ts";
import { SimulatedFile } from "./simulated_file.ts";

/**
 * The maximum number of unsynced folder changes. When it is exceeded, the older
 * half of the changes becomes durable.
 */
const MAX_UNSYNCED = 1000;

export class Folder {
  readonly entries: Map<string, Entry> = new Map();
}

export type Entry = Folder | SimulatedFile;

/**
 * A binding of a name in a folder to a file or subfolder. If the entry is
 * undefined, the name is removed.
 */
export interface Naming {
  readonly folder: Folder;
  readonly name: string;
  readonly entry: Entry | undefined;
}

/** An atomic change of one or more names. */
interface Change {
  /** The previous bindings of the names. */
  readonly before: readonly Naming[];
  /** The syncs of content that complete before this change is durable. */
  readonly flushes: readonly (() => void)[];
}

export class NameLog {
  /** The unsynced changes, oldest first. */
  #changes: Change[] = [];

  constructor(private readonly rules: Rules) {}

  /** Applies several name assignments atomically. */
  apply(names: readonly Naming[]): void {
    const before = names.map(({ folder, name }) => ({
      folder,
      name,
      entry: folder.entries.get(name),
    }));
    const flushes = names.flatMap(({ entry }, i) =>
      this.rules.flushesBeforeReplacing && before[i].entry !== undefined &&
        entry instanceof SimulatedFile
        ? [entry.beginSync()]
        : []
    );
    this.#add({ before, flushes });
    names.forEach(assign);
  }

  /** Makes all later changes depend on the current content of a file. */
  orderAfter(file: SimulatedFile): void {
    this.#add({ before: [], flushes: [file.beginSync()] });
  }

  #add(change: Change): void {
    if (this.#changes.push(change) > MAX_UNSYNCED) {
      this.#commit(this.#changes.slice(0, MAX_UNSYNCED / 2));
    }
  }

  /**
   * Begins a sync of the changes in a folder, or by default of all changes. If
   * names are ordered, it also covers the entry's own name.
   *
   * @returns the function that completes the sync
   */
  beginSync(entry?: Entry): () => void {
    const involvesEntry = ({ folder, name, entry: previous }: Naming) =>
      folder === entry || this.rules.ordersNames &&
        (previous === entry || folder.entries.get(name) === entry);
    const covered = this.#changes.filter(({ before }) =>
      entry === undefined || before.some(involvesEntry)
    );
    return () => this.#commit(covered);
  }

  /** Simulates a power failure, which reverts some of the changes. */
  tear(random: Random): void {
    this.#commit(
      this.rules.ordersNames || random.chance(1 / 2)
        ? this.#changes.slice(0, random.integer(this.#changes.length + 1))
        : this.#changes.filter(() => random.chance(1 / 2)),
    );
    for (const { before } of this.#changes.toReversed()) before.forEach(assign);
    this.clear();
  }

  clear(): void {
    this.#changes = [];
  }

  /** Makes changes durable, along with the earlier ones that they require. */
  #commit(changes: readonly Change[]): void {
    const chosen = new Set(changes);
    const durable: Change[] = [];
    const pending: Change[] = [];
    for (const change of this.#changes.toReversed()) {
      const isDurable = chosen.has(change) ||
        durable.some((later) =>
          this.rules.ordersNames || requires(later, change)
        );
      (isDurable ? durable : pending).push(change);
    }
    for (const flush of durable.flatMap(({ flushes }) => flushes)) flush();
    this.#changes = pending.reverse();
  }
}

const movesFolder = ({ before }: Change): boolean =>
  before.length > 1 && before.some(({ entry }) => entry instanceof Folder);

/**
 * Checks whether the folders would be inconsistent if only the later change
 * survived. That is so if both change the same name, if the later one removes a
 * folder that the earlier one emptied, or if two moves could form a cycle.
 */
function requires(later: Change, earlier: Change): boolean {
  if (movesFolder(later) && movesFolder(earlier)) return true;
  return later.before.some(({ folder, name, entry }) =>
    earlier.before.some((other) =>
      other.folder === folder && other.name === name ||
      other.folder === entry && entry.entries.size === 0
    )
  );
}

function assign({ folder, name, entry }: Naming): void {
  if (entry === undefined) folder.entries.delete(name);
  else folder.entries.set(name, entry);
}
