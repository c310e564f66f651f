/**
 * Runs golden traces. A trace file lists commands for a cluster, each followed
 * by the messages that resulted.
 *
 * A file consists of blocks separated by empty lines. Each block has comments
 * (`# ...`), commands, a line `----`, and the messages:
 *
 * ```text
 * # The value goes up the tree.
 * n3 <- broadcast message="a"
 * advance 100
 * ----
 *   0  n3 -> c0  broadcast_ok
 * 100  n3 -> n0  up tree=0 runs=[["n3@1",0,["a"]]]
 * ```
 *
 * A message is listed when it arrives or is dropped. Times are in ms since the
 * cluster started, and client messages have no latency. `n3@1` is the first
 * incarnation of n3. Client requests appear only as commands.
 *
 * | command                          | effect                                 |
 * | -------------------------------- | -------------------------------------- |
 * | cluster FILE nodes=3 latency=100 | starts a cluster and waits until it is |
 * |                                  | ready; other words are node arguments  |
 * | n0 <- TYPE name=JSON ...         | sends a client request to n0, or `all` |
 * | n1 -> n0 TYPE name=JSON ...      | delivers a message from n1 to n0       |
 * | advance 100                      | runs for 100 ms, including the last ms |
 * | skip 1000                        | runs without listing the messages      |
 * | drop n0 -> n1 TYPE               | drops later messages on this link, of  |
 * |                                  | the given type or of any type          |
 * | partition n0 n1 \| n2            | partitions the nodes into groups       |
 * | heal                             | removes all drops and partitions       |
 * | kill, start, pause, resume n0 n1 | applies the action to these nodes      |
 */
import { type Program } from "@glomers/maelstrom";
import { type Packet } from "@glomers/cluster";
import { parseNumbers, stringifyJson } from "@glomers/common";
import { TestCluster } from "@glomers/cluster/testing";

const ROOT = new URL("../../../", import.meta.url);

/** A parsed block of a trace file. */
interface Block {
  /** Comments and commands. */
  readonly lines: readonly string[];
  /** The number of its first line. */
  readonly first: number;
}

function blocksOf(text: string): Block[] {
  const blocks: Block[] = [];
  let first = 1;
  for (const block of text.trimEnd().split(/\n\n/)) {
    const lines = block.split("\n");
    const end = lines.indexOf("----");
    blocks.push({ lines: end < 0 ? lines : lines.slice(0, end), first });
    first += lines.length + 1;
  }
  return blocks;
}

/**
 * Executes the commands of a trace file.
 *
 * @returns the file with the messages that the commands actually produced
 * @throws {SyntaxError} if a command is invalid, with its line number
 */
export async function play(text: string): Promise<string> {
  const stage = new Stage();
  const played: string[] = [];
  for (const { lines, first } of blocksOf(text)) {
    for (const [i, line] of lines.entries()) {
      if (line === "" || line.startsWith("#")) continue;
      try {
        await stage.do(line);
      } catch (error) {
        const { message } = error instanceof Error ? error : { message: error };
        throw new SyntaxError(`line ${first + i}: ${line}: ${message}`, {
          cause: error,
        });
      }
    }
    const came = stage.take();
    played.push([...lines, ...came.length > 0 ? ["----"] : [], ...came]
      .join("\n"));
  }
  return played.join("\n\n") + "\n";
}

/** A rule that drops matching messages. */
interface Drop {
  readonly src: string;
  readonly dest: string;
  readonly type?: string;
}

class Stage {
  #cluster: TestCluster | undefined;
  #latency = 0;
  #drops: Drop[] = [];
  readonly #down = new Set<string>();
  readonly #paused = new Set<string>();
  /** The number of journal events that have been processed. */
  #seen = 0;
  /** The messages in flight and their expected arrival times. */
  readonly #inFlight = new Map<Packet, number>();
  /** Incarnations in the order of their appearance, by node. */
  readonly #incarnations = new Map<string, string[]>();
  #came: { time: number; way: string; text: string }[] = [];

  get #activeCluster(): TestCluster {
    if (this.#cluster) return this.#cluster;
    throw new TypeError("there is no cluster yet: the file begins with one");
  }

  async do(line: string): Promise<void> {
    const [verb, ...words] = line.split(" ");
    const [arrow, third] = words;
    if (verb === "cluster") return await this.#begin(words);
    const cluster = this.#activeCluster;
    if (arrow === "<-") {
      const nodes = verb === "all" ? cluster.ids : [verb];
      const body = bodyOf(words.slice(1).join(" "));
      for (const id of nodes) cluster.request(id, body);
    } else if (arrow === "->") {
      cluster.send(verb, third, bodyOf(words.slice(2).join(" ")));
    } else if (verb === "advance") await this.#advance(Number(arrow));
    else if (verb === "skip") {
      const before = this.#came.length;
      await this.#advance(Number(arrow));
      this.#came.length = before;
    } else if (verb === "drop") {
      const [src, , dest, type] = words;
      this.#drops.push({ src, dest, type });
    } else if (verb === "partition") {
      const groups = words.join(" ").split(" | ").map((group) =>
        group.split(" ")
      );
      cluster.partition(...groups);
    } else if (verb === "heal") {
      this.#drops = [];
      cluster.heal();
    } else this.#disturb(verb, words);
  }

  #disturb(verb: string, ids: readonly string[]): void {
    const cluster = this.#activeCluster;
    if (verb === "kill") cluster.kill(...ids);
    else if (verb === "start") ids.forEach((id) => cluster.start(id));
    else if (verb === "pause") cluster.pause(...ids);
    else if (verb === "resume") cluster.resume(...ids);
    else throw new SyntaxError("no such command");
    for (const id of ids) {
      if (verb === "kill") this.#down.add(id);
      if (verb === "start") this.#down.delete(id);
      if (verb === "pause") this.#paused.add(id);
      if (verb !== "pause") this.#paused.delete(id);
    }
  }

  async #begin([file, ...words]: readonly string[]): Promise<void> {
    const { default: program }: { default: Program } = await import(
      new URL(file, ROOT).href
    );
    const number = (name: string, otherwise: number) =>
      Number(
        words.find((word) => word.startsWith(`${name}=`))?.split("=")[1] ??
          otherwise,
      );
    this.#latency = number("latency", 0);
    const cluster = new TestCluster(program, {
      nodes: number("nodes", 1),
      latency: this.#latency,
      args: words.filter((word) => !/^(nodes|latency)=/.test(word)),
      seed: "golden",
    });
    this.#cluster = cluster;
    cluster.isLost = (src, dest, body) => {
      const isLost = this.#drops.some((drop) =>
        drop.src === src && drop.dest === dest &&
        (drop.type ?? body.type) === body.type
      );
      if (!isLost) return false;
      this.#recordArrivals();
      this.#note(cluster.now(), src, dest, stringifyJson(body), "lost");
      return true;
    };
    await cluster.ready();
    this.#recordArrivals();
    this.#came = [];
  }

  /** Advances the clock, including events that are due exactly at the end. */
  async #advance(ms: number): Promise<void> {
    if (!(ms >= 0)) throw new SyntaxError("expected a time in ms");
    await this.#activeCluster.pass(ms);
    for (let before = -1; before < this.#activeCluster.journal.events.length;) {
      before = this.#activeCluster.journal.events.length;
      await this.#activeCluster.pass(0);
    }
    this.#recordArrivals();
    for (const [{ src, dest, text }, due] of this.#late()) {
      this.#note(due, src, dest, text, "lost: cut off");
    }
  }

  /** Records the messages that have arrived since the last call. */
  #recordArrivals(): void {
    const { journal } = this.#activeCluster;
    for (const { time, type, packet } of journal.events.slice(this.#seen)) {
      const { src, dest, text } = packet;
      const isClients = src.startsWith("c") || dest.startsWith("c");
      if (type === "send") {
        this.#inFlight.set(packet, time + (isClients ? 0 : this.#latency));
      } else if (this.#inFlight.delete(packet) && !src.startsWith("c")) {
        const outcome = this.#down.has(dest)
          ? `lost: ${dest} is down`
          : this.#paused.has(dest)
          ? `waits: ${dest} is paused`
          : undefined;
        this.#note(time, src, dest, text, outcome);
      }
    }
    this.#seen = journal.events.length;
  }

  /**
   * Returns the messages that are overdue because their receiver is
   * unreachable.
   */
  #late(): [Packet, number][] {
    const late = [...this.#inFlight].filter(([, due]) =>
      due <= this.#activeCluster.now()
    );
    for (const [packet] of late) this.#inFlight.delete(packet);
    return late;
  }

  #note(
    time: number,
    src: string,
    dest: string,
    text: string,
    outcome?: string,
  ) {
    const { type, msg_id: _, in_reply_to: __, ...fields } = parseNumbers(
      text,
    ) as Record<string, unknown>;
    const words = Object.entries(fields)
      .map(([name, value]) => ` ${name}=${stringifyJson(value)}`);
    const said = `${type}${words.join("")}`.replaceAll(
      /\b(n\d+)\.[0-9a-z]+\.[0-9a-z]+\b/g,
      (incarnation, id) => this.#incarnationLabel(incarnation, id),
    );
    this.#came.push({
      time,
      way: `${src} -> ${dest}`,
      text: outcome ? `${said}  (${outcome})` : said,
    });
  }

  #incarnationLabel(incarnation: string, id: string): string {
    const incarnations = this.#incarnations.getOrInsert(id, []);
    if (!incarnations.includes(incarnation)) incarnations.push(incarnation);
    return `${id}@${incarnations.indexOf(incarnation) + 1}`;
  }

  /** Returns one line for each message since the last call. */
  take(): string[] {
    const came = this.#came.toSorted((a, b) => a.time - b.time);
    this.#came = [];
    const times = came.map(({ time }) => `${Math.round(time)}`);
    const width = Math.max(...times.map((time) => time.length));
    const wide = Math.max(...came.map(({ way }) => way.length));
    return came.map(({ way, text }, i) =>
      `${times[i].padStart(width)}  ${way.padEnd(wide)}  ${text}`
    );
  }
}

/** Parses `TYPE name=JSON name=JSON` into a message body. */
function bodyOf(text: string): string {
  const [type, ...fields] = text.split(/ (?=\w+=)/);
  const members = fields.map((field) => {
    const at = field.indexOf("=");
    return `,"${field.slice(0, at)}":${field.slice(at + 1)}`;
  });
  return `{"type":"${type}"${members.join("")}}`;
}
