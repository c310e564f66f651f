import { countLeading } from "@glomers/common";
import { IntList } from "../../dependencies/graph.ts";

/**
 * A list of reads or writes, each with its key and version, sorted by
 * transaction.
 */
export class VersionAccesses {
  readonly txn = new IntList();
  readonly key = new IntList();
  readonly version = new IntList();

  get length(): number {
    return this.txn.length;
  }

  push(txn: number, key: number, version: number): void {
    this.txn.push(txn);
    this.key.push(key);
    this.version.push(version);
  }

  /** Returns the keys and versions that a transaction accessed. */
  of(txn: number): [key: number, version: number][] {
    const first = countLeading(this.length, (i) => this.txn.at(i) < txn);
    const result: [number, number][] = [];
    for (let i = first; i < this.length && this.txn.at(i) === txn; i++) {
      result.push([this.key.at(i), this.version.at(i)]);
    }
    return result;
  }
}
