/**
 * A node as a WebAssembly module, put together by hand, so that there is one on
 * machines without any compiler. It has a few hundred bytes, and starts at once.
 *
 * The numbers are those of https://webassembly.github.io/spec/core/binary/.
 *
 * @module
 */

/** What it does before it ends the line that answers a request. */
export type Habit =
  /** Repeats the request's text, as echo wants it. */
  | "echo"
  /** Waits for 10 ms, then adds an `id` by chance. */
  | "id"
  /** Waits for input, for ever. */
  | "half"
  /** Sends itself messages without end. */
  | "flood"
  /** Never ends, and asks for nothing. */
  | "spin"
  /** Gives way to other threads, for ever. */
  | "yield"
  /** Writes to stderr forever, without a newline. */
  | "log"
  /** Grows its memory to 750 MiB once, then behaves like `echo`. */
  | "hoard"
  /** Grows its memory until the engine refuses, then crashes. */
  | "leak"
  | "crash";

type Code = readonly number[];

/** Seven bits a byte; the last byte's seventh is a sign. */
const leb = (n: number): Code =>
  n < 64 ? [n] : [(n & 127) | 128, ...leb(n >> 7)];
const sized = (bytes: Code): Code => [...leb(bytes.length), ...bytes];
const ascii = (text: string) => [...text].map((it) => it.charCodeAt(0));
const section = (id: number, ...items: Code[]): Code => [
  id,
  ...sized([...leb(items.length), ...items.flat()]),
];
const I32 = 0x7f;
const type = ([parameters, results]: readonly number[]): Code => [
  0x60,
  ...sized(Array(parameters).fill(I32)),
  ...sized(Array(results).fill(I32)),
];
/** @param locals beside its parameters */
const body = (locals: number, ...code: Code[]): Code =>
  sized([1, locals, I32, ...code.flat(), END]);

const [CRASH, END, RETURN, DROP] = [0x00, 0x0b, 0x0f, 0x1a];
const [NOT, EQUAL, DIFFERENT, ADD, SUBTRACT, AND, OR] = [
  0x45,
  0x46,
  0x47,
  0x6a,
  0x6b,
  0x71,
  0x72,
];
const is = (n: number): Code => [0x41, ...leb(n)];
const get = (local: number): Code => [0x20, local];
const set = (local: number, ...value: Code[]): Code => [
  ...value.flat(),
  0x21,
  local,
];
const next = (local: number) => set(local, get(local), is(1), [ADD]);
const call = (name: number, ...args: Code[]): Code => [
  ...args.flat(),
  0x10,
  name,
];
const byteAt = (...at: Code[]): Code => [...at.flat(), 0x2d, 0, 0];
const store = (at: number, value: Code): Code => [
  ...is(at),
  ...value,
  0x36,
  2,
  0,
];
const block = (...code: Code[]): Code => [0x02, 0x40, ...code.flat(), END];
const loop = (...code: Code[]): Code => [0x03, 0x40, ...code.flat(), END];
/** To a loop's beginning, or a block's end: the innermost is 0. */
const go = (out: number): Code => [0x0c, out];
const goIf = (out: number, ...condition: Code[]): Code => [
  ...condition.flat(),
  0x0d,
  out,
];

const MEMORY_SIZE: Code = [0x3f, 0];
/** Evaluates to the previous number of pages, or -1 if the engine refuses. */
const grow = (pages: number): Code => [...is(pages), 0x40, 0];
const PAGE = 1 << 16;
const PAGES_PER_MIB = 16;

/** Places in memory. */
const [PART, COUNT, TIMER, EVENT, TEXTS, LINE] = [0, 8, 16, 64, 96, 2048];
/** Functions: WASI's, then the module's own. */
const wasi = [
  "fd_read",
  "fd_write",
  "poll_oneoff",
  "random_get",
  "sched_yield",
];
const [READ, WRITE, POLL, RANDOM, YIELD, FIND, PRINT, COPY, START] = Array(9)
  .keys();

export function wasmNode(habit: Habit): Uint8Array<ArrayBuffer> {
  const texts: number[] = [];
  const keep = (text: string): Code => {
    const at = TEXTS + texts.length;
    texts.push(...ascii(text), 0);
    return is(at);
  };
  const say = (text: string) => call(PRINT, keep(text), is(text.length));
  /** Says what follows this text in the request. */
  const repeat = (before: string) => call(COPY, keep(before));
  const transfer = (how: number, file: number, at: Code, size: Code): Code => [
    ...store(PART, at),
    ...store(PART + 4, size),
    ...call(how, is(file), is(PART), is(1), is(COUNT)),
    DROP,
  ];
  const readByte = (to: Code) => transfer(READ, 0, to, is(1));

  /** Where the text at 0 ends in the request. */
  const [text, at, i] = [0, 1, 2];
  const find = body(
    2,
    set(at, is(LINE)),
    loop(
      set(i, is(0)),
      block(loop(
        block(
          goIf(0, byteAt(get(text), get(i), [ADD])),
          get(at),
          get(i),
          [ADD, RETURN],
        ),
        goIf(
          1,
          byteAt(get(text), get(i), [ADD]),
          byteAt(get(at), get(i), [ADD]),
          [DIFFERENT],
        ),
        next(i),
        go(0),
      )),
      next(at),
      go(0),
    ),
    [CRASH],
  );
  const print = body(0, transfer(WRITE, 1, get(0), get(1)));
  /** Prints up to a quote, comma or brace. */
  const [begin, end] = [0, 1];
  const isAt = (mark: string) => [...byteAt(get(end)), ...is(ascii(mark)[0])];
  const copy = body(
    1,
    set(begin, call(FIND, get(begin))),
    set(end, get(begin), is(1), [SUBTRACT]),
    loop(
      next(end),
      goIf(0, isAt('"'), [EQUAL], isAt(","), [EQUAL, OR], isAt("}"), [
        EQUAL,
        OR,
        NOT,
      ]),
    ),
    call(PRINT, get(begin), [...get(end), ...get(begin), SUBTRACT]),
  );
  /** One of eight digits. */
  const digit: Code[] = [
    [...call(RANDOM, is(LINE), is(1)), DROP],
    [...is(LINE), ...byteAt(is(LINE)), ...is(7), AND, ...is(48), ADD, 0x3a, 0],
    [0],
    call(PRINT, is(LINE), is(1)),
  ];
  const habits: Readonly<Record<Habit, () => Code[]>> = {
    echo: () => [say(',"echo":"'), repeat('"echo":"'), say('"')],
    id: () => [
      [...call(POLL, is(TIMER), is(EVENT), is(1), is(COUNT)), DROP],
      say(',"id":"'),
      ...Array.from({ length: 12 }, () => digit).flat(),
      say('"'),
    ],
    half: () => [loop(readByte(is(LINE)), go(0))],
    flood: () => [
      loop(say('}}\n{"src":"n0","dest":"n0","body":{"type":"more"'), go(0)),
    ],
    spin: () => [loop(go(0))],
    yield: () => [loop(call(YIELD), [DROP], go(0))],
    log: () => [
      [...grow(1), DROP],
      loop(transfer(WRITE, 2, is(PAGE), is(PAGE)), go(0)),
    ],
    hoard: () => [
      block(
        goIf(0, MEMORY_SIZE, is(1), [DIFFERENT]),
        grow(750 * PAGES_PER_MIB),
        [DROP],
      ),
      ...habits.echo(),
    ],
    leak: () => [
      loop(goIf(0, grow(64 * PAGES_PER_MIB), is(1), [ADD])),
      [CRASH],
    ],
    crash: () => [[CRASH]],
  };
  const [to, isInitialized] = [0, 1];
  const start = body(
    2,
    loop(
      set(to, is(LINE - 1)),
      loop(
        next(to),
        readByte(get(to)),
        goIf(0, byteAt(get(to)), is(10), [DIFFERENT]),
      ),
      say('{"src":"'),
      repeat('"dest":"'),
      say('","dest":"'),
      repeat('"src":"'),
      say('","body":{"type":"'),
      repeat('"type":"'),
      say('_ok","in_reply_to":'),
      repeat('"msg_id":'),
      block(goIf(0, get(isInitialized), [NOT]), ...habits[habit]()),
      say("}}\n"),
      set(isInitialized, is(1)),
      go(0),
    ),
  );

  /** What WASI is asked to wait for: 10 ms, by the clock that never jumps. */
  const timer = new DataView(new ArrayBuffer(48));
  timer.setUint32(16, 1, true);
  timer.setBigUint64(24, 10_000_000n, true);
  const data = (
    at: number,
    bytes: Code,
  ) => [0, ...is(at), END, ...sized(bytes)];
  const name = (text: string) => sized(ascii(text));
  /** How many parameters and results functions have. */
  const types = [[4, 1], [2, 1], [1, 1], [2, 0], [1, 0], [0, 0], [0, 1]];
  return new Uint8Array([
    0,
    0x61,
    0x73,
    0x6d,
    1,
    0,
    0,
    0,
    ...section(1, ...types.map(type)),
    ...section(
      2,
      ...wasi.map((it, i) => [
        ...name("wasi_snapshot_preview1"),
        ...name(it),
        0,
        i === RANDOM ? 1 : i === YIELD ? 6 : 0,
      ]),
    ),
    ...section(3, [2], [3], [4], [5]),
    ...section(5, [0, 1]),
    ...section(7, [...name("memory"), 2, 0], [...name("_start"), 0, START]),
    ...section(10, find, print, copy, start),
    ...section(
      11,
      data(TIMER, [...new Uint8Array(timer.buffer)]),
      data(TEXTS, texts),
    ),
  ]);
}
