/**
 * Lets modules in Go call `signal.Notify`.
 *
 * WASI has no signals, but Go waits for them all the same, in a goroutine that
 * yields without end. Its runtime then never polls: it sees no more input, and
 * does not tell when its next timer is due. No answer of a host helps that, so the
 * waiting is taken out of the module.
 *
 * The numbers are those of https://webassembly.github.io/spec/core/binary/.
 *
 * @module
 */

/** That goroutine, and what `signal.Stop` waits for it with. */
const WAITING = ["os_signal.loop", "os_signal.signalWaitUntilIdle"];

/** No locals, and Go's return: the stack pointer, global 0, grows by 8; result 0. */
const RETURN = [0, 0x23, 0, 0x41, 8, 0x6a, 0x24, 0, 0x41, 0, 0x0f];
const NOP = 0x01;

/** Bytes before the first section. */
const HEADER = 8;
const [CUSTOM, IMPORTS, CODE] = [0, 2, 10];
/** A part of the custom section "name". */
const FUNCTION_NAMES = 1;

const decoder = new TextDecoder();

class Reader {
  #at = 0;

  constructor(readonly bytes: Uint8Array) {}

  get hasMore(): boolean {
    return this.#at < this.bytes.length;
  }

  /** Seven bits a byte, the lowest first. */
  number(): number {
    let sum = 0;
    for (let shift = 0; shift < 32 && this.hasMore; shift += 7) {
      const byte = this.bytes[this.#at++];
      sum += (byte & 127) * 2 ** shift;
      if (byte < 128) break;
    }
    return sum;
  }

  /** What follows its own size. */
  part(): Reader {
    const size = this.number();
    this.#at += size;
    return new Reader(this.bytes.subarray(this.#at - size, this.#at));
  }

  text(): string {
    return decoder.decode(this.part().bytes);
  }

  /** All that is left, as a list that begins with its length. */
  list<T>(item: (from: Reader) => T): T[] {
    this.number();
    const items: T[] = [];
    while (this.hasMore) items.push(item(this));
    return items;
  }
}

/** By their numbers; custom ones by their names. */
function sectionsOf(reader: Reader): Map<number | string, Reader> {
  const sections = new Map<number | string, Reader>();
  while (reader.hasMore) {
    const [id, section] = [reader.number(), reader.part()];
    sections.set(id === CUSTOM ? section.text() : id, section);
  }
  return sections;
}

/**
 * A copy of a module that waits for no signals. What Go has not built, or without
 * the names of its functions, stays as it is.
 */
export function withoutGoSignals(module: Uint8Array): Uint8Array<ArrayBuffer> {
  const copy = new Uint8Array(module);
  const sections = sectionsOf(new Reader(copy.subarray(HEADER)));
  const names = sections.get("name");
  if (names === undefined) return copy;
  const functions = sectionsOf(names).get(FUNCTION_NAMES)
    ?.list((it) => ({ index: it.number(), name: it.text() })) ?? [];
  // Go imports nothing but functions, and these are counted first.
  const imported = sections.get(IMPORTS)?.number() ?? 0;
  const bodies = sections.get(CODE)?.list((it) => it.part().bytes) ?? [];
  for (const { index, name } of functions) {
    const body = bodies[index - imported];
    if (WAITING.includes(name) && body?.length > RETURN.length) {
      body.fill(NOP, 0, -1).set(RETURN);
    }
  }
  return copy;
}
