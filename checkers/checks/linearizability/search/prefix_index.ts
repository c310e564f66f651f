/**
 * Finds items by the prefixes of their texts.
 *
 * @module
 */
import { countLeading } from "@glomers/common";

/** A fixed collection of items, each of which has a text. */
export class PrefixIndex<Item> {
  readonly #byText = new Map<string, Item[]>();
  readonly #sorted: readonly string[];
  /** The distinct lengths of the texts, in ascending order. */
  readonly #lengths: readonly number[];

  constructor(entries: Iterable<readonly [text: string, item: Item]>) {
    for (const [text, item] of entries) {
      this.#byText.getOrInsertComputed(text, () => []).push(item);
    }
    this.#sorted = [...this.#byText.keys()].sort();
    this.#lengths = [...new Set(this.#sorted.map(({ length }) => length))]
      .sort((a, b) => a - b);
  }

  /** Returns the items whose text starts with `prefix`. */
  startingWith(prefix: string): Item[] {
    const texts = this.#sorted;
    const from = countLeading(texts.length, (i) => texts[i] < prefix);
    let to = from;
    while (to < texts.length && texts[to].startsWith(prefix)) to++;
    return texts.slice(from, to).flatMap((text) => this.#itemsOf(text));
  }

  /** Returns the items whose text is a prefix of `text`. */
  prefixesOf(text: string): Item[] {
    return this.#lengths.filter((length) => length <= text.length)
      .flatMap((length) => this.#itemsOf(text.slice(0, length)));
  }

  #itemsOf(text: string): Item[] {
    return this.#byText.get(text) ?? [];
  }
}
