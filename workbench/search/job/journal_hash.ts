/**
 * Computes the SHA-256 of a journal while its run is in progress.
 *
 * @module
 */
import { createHash } from "node:crypto";
import { hashedLine, type JournalEvent } from "@glomers/cluster";

/** The number of characters that are hashed at once, for speed. */
const CHUNK = 1 << 16;

export class JournalHash {
  readonly #hash = createHash("sha256");
  #pending = "";

  add(event: JournalEvent): void {
    this.#pending += hashedLine(event);
    if (this.#pending.length <= CHUNK) return;
    this.#hash.update(this.#pending);
    this.#pending = "";
  }

  digest(): string {
    return this.#hash.update(this.#pending).digest("hex");
  }
}
