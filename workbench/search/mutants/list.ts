/**
 * One-line bugs in the scripts and in the library.
 *
 * @module
 */

/** A bug, as a change of one file. */
interface Bug {
  readonly name: string;
  /** What goes wrong. */
  readonly bug: string;
  /** In the project's folder. */
  readonly file: string;
  /** A text that the file has exactly once, and what stands there instead. */
  readonly from: string;
  readonly to: string;
  /** The flags of `simulate` that should notice. */
  readonly flags: string;
}

/** A bug, and the script that is run with it. */
export interface Mutant extends Bug {
  readonly script: string;
}

const loss = "--p-loss 0.05 --p-duplicate 0.05";
const slow = "--latency 20 --latency-dist exponential";
const all = `--nemesis partition,pause,kill --nemesis-interval 4 ${loss} ` +
  `${slow} --time-limit 20`;
/** Messages that outlive their sender's restart. */
const late = "--nemesis kill --nemesis-interval 0.5 --latency 400 " +
  "--latency-dist exponential --time-limit 20";
const noKills = all.replace(",kill", "");

const ids = `-w unique-ids --node-count 3 --rate 100 ${all}`;
const broadcast = `-w broadcast --node-count 5 --rate 30 ${noKills}`;
const killed = `-w broadcast --node-count 5 --rate 30 --forgive-victims ${all}`;
const durable = `-w broadcast --node-count 5 --rate 30 ${all}`;
const set = `-w g-set --node-count 5 --rate 30 --check-sessions ` +
  `--forgive-victims ${all}`;
const counter = `-w g-counter --node-count 3 --rate 50 ${all}`;
const kafka = `-w kafka --node-count 3 --concurrency 2n --rate 100 ` +
  `--check-convergence ${all}`;
/** Logs of several pages. */
const longKafka = `-w kafka --node-count 3 --concurrency 8n --rate 200 ` +
  `--key-count 1 --max-writes-per-key 10000 --check-convergence ${all}`;
/** Long enough for a few segments of its log. */
const kafkaSegments = kafka.replace("--rate 100", "--rate 300")
  .replace("--time-limit 20", "--time-limit 40");
const txn = `-w txn-rw-register --node-count 3 --concurrency 2n --rate 100 ` +
  `--check-convergence --consistency-models causal-cerone,strong-session-read-committed ${noKills}`;

const lists = `-w txn-list-append --node-count 3 --concurrency 2n --rate 100`;
/** Where each may be cut off, and a third of what nodes say is lost. */
const lossyLists = `${lists} --check-convergence ${noKills} --p-loss 0.3 ` +
  "--consistency-models read-committed -- --consistency read-committed";
const registers = lists.replace("list-append", "rw-register");

const sessions = txn.replace(
  "strong-session-read-committed",
  "PRAM",
);

const raft = `-w lin-kv --node-count 5 --concurrency 2n --rate 100 --disk ` +
  `${all} --nemesis-interval 2`;
/** Two halves. */
const evenRaft = raft.replace("--node-count 5", "--node-count 4");
/** Nobody else has what is lost. */
const alone = `-w lin-kv --node-count 1 --concurrency 4 --rate 100 --disk ` +
  `--disk-latency 20 --nemesis kill --nemesis-interval 1 --time-limit 20`;
const snapshots = `${raft} -- --snapshot-every 5`;
/** A change of the members takes longer than who asks for it waits. */
const members = "-w lin-kv --node-count 5 --concurrency 2n --rate 20 --disk " +
  "--disk-latency 700 --latency 20 --nemesis membership " +
  "--nemesis-interval 0.5 --time-limit 30 -- --election-timeout 3000";
/** Leaders change while members do. */
const changes = "-w lin-kv --node-count 3 --concurrency 2n --rate 20 --disk " +
  "--latency 50 --nemesis pause,membership --nemesis-interval 0.5 " +
  "--time-limit 60 -- --election-timeout 200";
/** Disks that are slower than elections. */
const slowDisks = raft.replace("--disk", "--disk --disk-latency 100") +
  " -- --election-timeout 100";

/** Nothing wrong is said: only that nobody is served any more shows. */
const recovery = "--latency 20 --time-limit 20 --nemesis-interval 4 " +
  "--recovers-within 5";

const idsBugs: readonly Bug[] = [
  {
    name: "ids-without-incarnation",
    bug: "a restarted node counts from the beginning",
    file: "unique_ids.ts",
    from: "node.incarnation",
    to: "node.id",
    flags: ids,
  },
  {
    name: "ids-without-node",
    bug: "two nodes may count alike",
    file: "unique_ids.ts",
    from: "id: `${node.incarnation}-${++count}`,",
    to: "id: `${++count}`,",
    flags: ids,
  },
];

const broadcastBugs: readonly Bug[] = [
  {
    name: "broadcast-holes-are-known",
    bug: "values behind a hole make the hole pass for known",
    file: "lib/blocks/sequences.ts",
    from:
      "sequence.known = union(sequence.known, [start, start + values.length]);",
    to:
      "sequence.known = [0, Math.max(sequence.known[1] ?? 0, start + values.length)];",
    flags: broadcast,
  },
  {
    name: "broadcast-repair-off-by-one",
    bug: "a repair begins one value too late",
    file: "lib/blocks/sequences.ts",
    from:
      "const run: Run<T> = [origin, lacking[i], []];\n        for (let n = lacking[i]; n",
    to:
      "const run: Run<T> = [origin, lacking[i] + 1, []];\n        for (let n = lacking[i] + 1; n",
    flags: broadcast,
  },
  {
    name: "broadcast-repair-ignored",
    bug: "who says what it has is not told the rest",
    file: "broadcast.ts",
    from: "node.on(digest, ({ have }, { src }) => answer(src, have));",
    to: "node.on(digest, () => {});",
    flags: broadcast,
  },
  {
    name: "broadcast-below-holes",
    bug: "a repair brings only what lies below an origin's first hole",
    file: "lib/blocks/sequences.ts",
    from: "difference(offered, rangesIn(theirs, origin))",
    to:
      "difference(offered[0] ? [] : offered.slice(0, 2), rangesIn(theirs, origin))",
    flags: killed,
  },
  {
    name: "broadcast-former-lives",
    bug: "a restarted node is not told what its earlier lives had said",
    file: "broadcast.ts",
    from: "known.missing(have, { limit: LIMIT });",
    to:
      'known.missing({ ...have, ...Object.fromEntries(Object.keys(known.versions()).filter((it) => it.split(".")[0] === peer).map((it) => [it, [0, Infinity]])) }, { limit: LIMIT });',
    flags: killed,
  },
  {
    name: "broadcast-sent-once",
    bug: "what is lost on its way to the root is not sent again",
    file: "broadcast.ts",
    from: "if (lost.length > 0) node.send(node.ids[root], up({ runs: lost }));",
    to: "",
    flags: broadcast,
  },
  {
    name: "broadcast-no-dedup",
    bug: "a value that has two numbers is read twice",
    file: "broadcast.ts",
    from: "values.getOrInsert(canonicalJson(it), it);",
    to: "values.set(`${values.size}`, it);",
    flags: `${durable} -- --durable`,
  },
  {
    name: "broadcast-one-origin",
    bug: "a restarted node numbers its values from 0 again",
    file: "lib/node.ts",
    from: "this.#incarnation = `${this.id}.${word()}.${word()}`;",
    to: "this.#incarnation = this.id;",
    flags: `${durable} -- --durable`,
  },
  {
    name: "broadcast-ack-before-write",
    bug: "--durable acknowledges while the value is being stored",
    file: "broadcast.ts",
    from: "if (log) await log.append(message);",
    to: "if (log) log.append(message);",
    flags: `${durable} -- --durable`,
  },
  {
    name: "broadcast-slot-taken",
    bug: "a slot that is another's counts as written",
    file: "lib/blocks/write_ahead_log.ts",
    from: "if (by === mine.by) return;",
    to: "return;",
    flags: `-w broadcast --node-count 5 --rate 30 ${late} -- --durable`,
  },
  {
    name: "broadcast-no-recovery",
    bug: "a restarted node does not read its slots",
    file: "lib/blocks/write_ahead_log.ts",
    from: "apply(found.flatMap(({ values }) => values));",
    to: "",
    flags: `${durable} -- --durable`,
  },
  {
    name: "broadcast-deaf",
    bug: "one node shows only what it was given itself",
    file: "broadcast.ts",
    from: "for (const [, , values] of fresh) values.forEach(show);",
    to:
      'if (node.id !== "n0") for (const [, , values] of fresh) values.forEach(show);',
    flags: broadcast,
  },
  {
    name: "broadcast-shows-late",
    bug: "a value is shown 100 ms after it was accepted or heard",
    file: "broadcast.ts",
    from: "values.getOrInsert(canonicalJson(it), it);",
    to: "node.sleep(100).then(() => values.set(canonicalJson(it), it));",
    flags: `${broadcast} --check-sessions`,
  },
  {
    name: "broadcast-phantom",
    bug: "the next number is shown too",
    file: "broadcast.ts",
    from: "values.getOrInsert(canonicalJson(it), it);",
    to:
      "values.set(canonicalJson(it), it).set(`${Number(it) + 1}`, Number(it) + 1);",
    flags: broadcast,
  },
  {
    name: "broadcast-one-root",
    bug: "nobody takes the place of a root whose clock was set back",
    file: "broadcast.ts",
    from: "LONG + 2",
    to: "Infinity",
    flags: "-w broadcast --node-count 5 --rate 30 --nemesis partition " +
      `--nemesis-interval 2 --clock-skew 20000 ${slow} --time-limit 10`,
  },
  {
    name: "lib-asks-once",
    bug: "what is to be asked until there is an answer is asked once",
    file: "lib/kv.ts",
    from: "return retry ? this.#retry.ask(once, others) : once(others);",
    to: "return once(retry ? others : others);",
    flags: `${durable} -- --durable`,
  },
];

const counterBugs: readonly Bug[] = [
  {
    name: "counter-merge-overwrites",
    bug: "a sum that a peer tells takes the place of a newer one",
    file: "counter.ts",
    from: "if (sum[0] <= (sums.get(of) ?? nothing)[0]) return;",
    to: "if (sum[0] === (sums.get(of) ?? nothing)[0]) return;",
    flags: counter,
  },
  {
    name: "counter-own-sum-hidden",
    bug: "a node's own sum does not count while it is being written",
    file: "counter.ts",
    from: "exactSum([from[1], ...deltas]), me];",
    to: "exactSum([from[1], ...deltas]), me]; sums.delete(id);",
    flags: `${counter} --concurrency 2n --check-sessions`,
  },
  {
    name: "counter-merge-with-min",
    bug: "of two sums of a node the older one stays",
    file: "counter.ts",
    from: "if (sum[0] <= (sums.get(of) ?? nothing)[0]) return;",
    to: "if (sum[0] >= (sums.get(of) ?? [Infinity])[0]) return;",
    flags: counter,
  },
  {
    name: "counter-ack-before-write",
    bug: "adds are acknowledged while they are being written",
    file: "counter.ts",
    from: "await add(delta);",
    to: "add(delta);",
    flags: counter,
  },
  {
    name: "counter-double-add",
    bug: "a write whose answer was lost is made once more",
    file: "counter.ts",
    from: "if (version >= to[0] && by === me) return;",
    to: "",
    flags: counter,
  },
  {
    name: "counter-no-recovery",
    bug: "a restarted node waits to be told what it wrote itself",
    file: "counter.ts",
    from:
      "node.holdRequests(sync().then(() => Promise.all(node.ids.map(fetch))));",
    to: "node.holdRequests(Promise.resolve());",
    flags: counter,
  },
  {
    name: "counter-waits-for-ever",
    bug: "a write that was refused is made again without a look at the store",
    file: "counter.ts",
    from: "await fetch(id); // seq-kv",
    to: "// seq-kv",
    flags: `-w g-counter --node-count 3 --rate 50 --p-loss 0.05 ` +
      `--nemesis partition ${recovery}`,
  },
  {
    name: "lib-ids-restart",
    bug: "a reply to the dead node's request passes for one to the living's",
    file: "lib/node.ts",
    from: "this.#lastMsgId = Math.floor(runtime.random() * 2 ** 40);",
    to: "this.#lastMsgId = 0;",
    flags: `-w g-counter --node-count 3 --rate 50 ${late}`,
  },
];

const kafkaBugs: readonly Bug[] = [
  {
    name: "kafka-offset-off-by-one",
    bug: "send answers with the next message's offset",
    file: "kafka.ts",
    from: "push(message) - 1;",
    to: "push(message);",
    flags: kafka,
  },
  {
    name: "kafka-poll-skips",
    bug: "a poll begins after the offset that was asked for",
    file: "kafka.ts",
    from: ".slice(from, from + POLL_SIZE);",
    to: ".slice(++from, from + POLL_SIZE);",
    flags: kafka,
  },
  {
    name: "kafka-no-dedup",
    bug: "a batch that was written twice is applied twice",
    file: "lib/blocks/state_machine.ts",
    from: "number <= (this.#applied.get(lane) ?? 0);",
    to: "number < 0 * (this.#applied.get(lane) ?? 0);",
    flags: kafka,
  },
  {
    name: "kafka-lost-race",
    bug: "a slot that another node has written counts as one's own",
    file: "lib/blocks/state_machine.ts",
    from: "if (isChosen) return",
    to: "return",
    flags: kafka,
  },
  {
    name: "kafka-ack-before-write",
    bug: "sends are acknowledged while their slot is being written",
    file: "lib/blocks/replicated_log.ts",
    from: "const chosen = await this.#slots.claim(slot, [name, entry]);",
    to: "const chosen = [name, entry] as const;" +
      " this.#slots.claim(slot, [name, entry]);",
    flags: kafka,
  },
  {
    name: "kafka-gaps-skipped",
    bug: "a slot is applied though the one before is not known yet",
    file: "lib/blocks/replicated_log.ts",
    from: "if (slot < this.#next) return;",
    to: "this.#next = slot;",
    flags: kafka,
  },
  {
    name: "kafka-local-commits",
    bug: "committed offsets stay on the node that was told",
    file: "kafka.ts",
    from: "const news = Object.entries(offsets) // the rest is durable already",
    to: "apply(offsets); const news = Object.entries(offsets)",
    flags: kafka,
  },
  {
    name: "kafka-no-commits",
    bug: "commits are acknowledged and forgotten",
    file: "kafka.ts",
    from: "offset > (committed.get(key) ?? -1)",
    to: "key < offset",
    flags: kafka,
  },
  {
    name: "kafka-commit-not-awaited",
    bug: "commits are acknowledged while they are being written",
    file: "kafka.ts",
    from: "await machine.submit(Object.fromEntries(news))",
    to: "machine.submit(Object.fromEntries(news))",
    flags: kafka,
  },
  {
    name: "kafka-newest-page",
    bug: "who is more than a page behind is given the newest page",
    file: "kafka.ts",
    from: ".slice(from, from + POLL_SIZE);",
    to: ".slice(from).slice(-POLL_SIZE);",
    flags: longKafka,
  },
  {
    name: "kafka-offset-left-out",
    bug: "no poll returns what stands at offset 300",
    file: "kafka.ts",
    from: "page.map((msg, i) => [from + i, msg])",
    to: "page.map((msg, i) => [from + i, msg])" +
      ".filter(([offset]) => offset !== 300)",
    flags: longKafka,
  },
  {
    name: "kafka-segment-without-dedup",
    bug: "a restart forgets which batches its segments hold",
    file: "lib/blocks/state_machine.ts",
    from: "return [...lanes].map(",
    to: "return [...lanes].slice(0, 1).map(",
    flags: kafkaSegments,
  },
  {
    name: "kafka-segment-too-far",
    bug: "a restart skips the slot behind each segment",
    file: "lib/blocks/replicated_log.ts",
    from: "this.#next += SEGMENT_SLOTS;",
    to: "this.#next += SEGMENT_SLOTS + 1;",
    flags: kafkaSegments,
  },
  {
    name: "kafka-segment-without-commits",
    bug: "a segment lacks the offsets that were committed in it",
    file: "lib/blocks/state_machine.ts",
    from: "[lane, n, i === 0 ? all : []]",
    to: "[lane, n, i === 0 ? all.filter(Array.isArray) : []]",
    flags: kafkaSegments,
  },
  {
    name: "kafka-segment-of-all",
    bug: "a segment holds what the one before it held, too",
    file: "lib/blocks/replicated_log.ts",
    from: "this.#unsaved.set(segment, []);",
    to: "this.#unsaved.set(segment, this.#unsaved.get(segment - 1) ?? []);",
    flags: kafkaSegments,
  },
  {
    name: "kafka-segment-unordered",
    bug: "a segment has the messages of a key in another order than its slots",
    file: "lib/blocks/state_machine.ts",
    from: "merge(slots.flat())",
    to: "merge(slots.flat().reverse())",
    flags: kafkaSegments,
  },
  {
    name: "kafka-incarnations-alike",
    bug: "a restarted node numbers its batches from the beginning",
    file: "lib/blocks/state_machine.ts",
    from: "this.#number = timestamp * INCARNATION;",
    to: "this.#number = timestamp * 0;",
    flags: kafka,
  },
  {
    name: "kafka-late-batch-of-dead-life",
    bug: "a batch that comes again after its node's restart passes for new",
    file: "lib/blocks/state_machine.ts",
    from: "return number <= (this.#applied.get(lane) ?? 0);",
    to: "const last = this.#applied.get(lane) ?? 0; return number <= last && " +
      "Math.floor(number / INCARNATION) === Math.floor(last / INCARNATION);",
    // An owner that was paused has batches of nodes that were killed meanwhile.
    flags: "-w kafka --node-count 2 --concurrency 2n --rate 20 --latency 5 " +
      "--nemesis pause,kill --nemesis-interval 3 --time-limit 300",
  },
  {
    name: "kafka-lower-commits",
    bug: "a commit that was under way beside a higher one takes its place",
    file: "kafka.ts",
    from: "Math.max(offset, committed.get(key) ?? 0)",
    to: "offset",
    flags: kafka,
  },
  {
    name: "kafka-old-message-ends-log",
    bug: "a restarted node that is told of an old slot reads up to that only",
    file: "lib/blocks/replicated_log.ts",
    from: "this.#reading = this.#readToEnd();",
    to: "this.#reading = this.#early.size > 0 ? this.#fillGaps() : " +
      "this.#readToEnd();",
    flags: kafka,
  },
  {
    name: "kafka-waits-for-owner",
    bug: "who once got no answer from the owner sends nothing any more",
    file: "lib/blocks/state_machine.ts",
    from: "this.#avoidsOwner = true;",
    to: "this.#starting = new Promise(() => {});",
    flags: "-w kafka --node-count 3 --concurrency 2n --rate 100 " +
      `--nemesis partition ${recovery}`,
  },
  {
    name: "lib-cas-writes",
    bug: "compare-and-set only sets",
    file: "lib/kv.ts",
    from:
      "const request = cas({ key, from, to, create_if_not_exists: create });",
    to: "const request = write({ key, value: [from, create, to][2] });",
    flags: kafka,
  },
  {
    name: "lib-ids-reused",
    bug: "requests share two ids: answers reach whoever asked last",
    file: "lib/node.ts",
    from: "const id = ++this.#lastMsgId;",
    to: "const id = ++this.#lastMsgId % 2;",
    flags: kafka,
  },
];

const txnBugs: readonly Bug[] = [
  {
    name: "txn-own-writes-unread",
    bug: "a transaction does not see what it has written itself",
    file: "txn.ts",
    from: "else if (writes.has(key)) op[2] = writes.get(key);",
    to: "",
    flags: txn,
  },
  {
    name: "txn-clock-stands",
    bug: "the Lamport clock does not follow what is heard",
    file: "txn.ts",
    from: "clock = Math.max(clock, time[0]);",
    to: "",
    // So few transactions meet that the right script passes as serializable.
    flags: "-w txn-rw-register --node-count 3 --rate 2 --time-limit 40 " +
      "--consistency-models strong-session-serializable -- --interval 1",
  },
  {
    name: "txn-gap-merged",
    bug: "a batch is merged though the one before was lost",
    file: "txn.ts",
    from: "if (since > known) return node.send(src, ask({ since: known }));",
    to: "",
    flags: txn,
  },
  {
    name: "txn-any-incarnation",
    bug:
      "a restarted node is asked for what follows the changes of its last life",
    file: "txn.ts",
    from: "const known = last?.incarnation === incarnation ? last.upTo : 0;",
    to: "const known = last?.upTo ?? 0;",
    flags: txn.replace("partition,pause", "partition,pause,kill"),
  },
  {
    name: "txn-clock-restarts",
    bug: "a restarted node's clock is behind that of its last life",
    file: "txn.ts",
    from: "clock = Math.max(clock, start * 1e10);",
    to: "void start;",
    flags: txn.replace("partition,pause", "partition,pause,kill"),
  },
  {
    name: "txn-last-arrival-wins",
    bug: "of two writes the one that came last stays, on each node another",
    file: "txn.ts",
    from: "if (old && !isAfter(time, old.time)) return;",
    to: "if (old?.time[1] === time[1] && !isAfter(time, old.time)) return;",
    flags: txn,
  },
  {
    name: "txn-torn-batches",
    bug: "one write of each batch is left out",
    file: "txn.ts",
    from: "for (const [key, value, time] of writes) write(key, value, time);",
    to: "for (const it of writes.slice(1)) write(...it);",
    flags: txn,
  },
  {
    name: "txn-stores-nothing",
    bug: "every read finds nothing",
    file: "txn.ts",
    from: "for (const [key, value] of writes) write(key, value, time);",
    to: "",
    // fly.io's 6c, but for its rate.
    flags: "-w txn-rw-register --node-count 2 --rate 100 --time-limit 20 " +
      "--concurrency 2n --consistency-models read-committed " +
      "--availability total --nemesis partition",
  },
  {
    name: "txn-own-writes-late",
    bug: "a transaction's writes are stored 100 ms after its answer",
    file: "txn.ts",
    from: "for (const [key, value] of writes) write(key, value, time);",
    to:
      "node.sleep(100).then(() => writes.forEach((v, k) => write(k, v, time)));",
    flags: sessions,
  },
  {
    name: "txn-halves",
    bug: "the first write of a batch is seen 100 ms before the others",
    file: "txn.ts",
    from: "for (const [key, value, time] of writes) write(key, value, time);",
    to: "for (const it of writes.splice(0, 1)) write(...it); " +
      "node.sleep(100).then(() => writes.forEach((it) => write(...it)));",
    flags: sessions,
  },
  {
    name: "txn-last-lost",
    bug: "a lost batch is noticed only when another follows",
    file: "txn.ts",
    from: "node.every(500, () => node.peers.filter(isAsked).forEach(askFor));",
    to: "",
    flags: txn,
  },
];

const setBugs: readonly Bug[] = [
  {
    name: "g-set-replaced",
    bug: "a peer's state replaces the node's own",
    file: "beyond/g_set.ts",
    from: "node.on(state, ({ elements }) => merge(elements));",
    to: "node.on(state, ({ elements }) => (set.clear(), merge(elements)));",
    flags: set,
  },
  {
    name: "g-set-unacknowledged-delta",
    bug: "a node tells the newest elements only, once whoever hears them",
    file: "beyond/g_set.ts",
    from: "state({ elements: elements() })",
    to: "state({ elements: elements().slice(-10) })",
    flags: set,
  },
];

const listBugs: readonly Bug[] = [
  {
    name: "ladder-last-committer-wins",
    bug: "a snapshot is taken for current though another wrote the same since",
    file: "beyond/list_append.ts",
    from: "let isConflict = snapshot === null;",
    to: "let isConflict: boolean = snapshot === null; snapshot ??= position;" +
      " snapshot += 1000;",
    flags: `${lists} --consistency-models snapshot-isolation ${all}` +
      " -- --consistency snapshot-isolation",
  },
  {
    name: "ladder-reads-are-old",
    bug: "reads do not take part in the log though strict ones are asked for",
    file: "beyond/list_append.ts",
    from: "return serve(ordered().strictly);",
    to: "return serve(ordered().onSnapshot);",
    flags: `${lists} ${all}`,
  },
  {
    name: "ladder-effects-before-causes",
    bug: "units are shown before those that they may depend on",
    file: "beyond/list_append.ts",
    from: "every(([by, n]) => n <= (visible.get(by) ?? 0));",
    to: "every(([by, n]) => n < Infinity || visible.has(by));",
    flags: `${registers} --consistency-models causal-cerone ${noKills}` +
      " -- --consistency causal",
  },
  {
    name: "ladder-append-not-settled",
    bug: "a list shows an append before it is known what comes before",
    file: "beyond/list_append.ts",
    from: "stamp[0] >= horizon",
    to: "stamp[0] >= horizon + 5",
    flags: `${lists} --consistency-models monotonic-atomic-view ${noKills}` +
      " -- --consistency monotonic-atomic-view",
  },
  {
    name: "ladder-later-and-later",
    bug: "who was cut off is told what it missed as late as it was cut off",
    file: "beyond/list_append.ts",
    from: "max: MAX_GAP,",
    to: "",
    flags: lossyLists,
  },
  {
    name: "ladder-register-goes-back",
    bug: "of two writes to a register, the one that comes last stays",
    file: "beyond/list_append.ts",
    from: "compare(last, stamp) <= 0",
    to: "compare(last, stamp) < Infinity",
    flags: `${registers} --consistency-models read-committed ${noKills}` +
      " -- --consistency read-committed",
  },
  {
    name: "ladder-unheard-is-received",
    bug: "a peer says that it has a unit that has not come",
    file: "beyond/list_append.ts",
    from: "count: heard.get(by) ?? 0",
    to: "count: 1 + (heard.get(by) ?? 0)",
    flags: lossyLists,
  },
  {
    name: "ladder-units-twice",
    bug: "units that come a second time count a second time",
    file: "beyond/list_append.ts",
    from: "units.slice(Math.max(0, known - first))",
    to: "units.slice(0)",
    flags: lossyLists,
  },
];

const raftBugs: readonly Bug[] = [
  {
    name: "raft-ack-not-synced",
    bug: "entries are acknowledged before they are on the disk",
    file: "lib/blocks/raft.ts",
    from: `    return this.#whenSaved(() => {
      if (this.#lostUpTo > 0`,
    to: `    return Promise.resolve().then(() => {
      if (this.#lostUpTo > 0`,
    flags: raft,
  },
  {
    name: "raft-change-early",
    bug: "members change before an entry of the leader's term is committed",
    file: "lib/blocks/raft.ts",
    from: "await this.confirm(); // also",
    to: "await this.#log.saved(); // also",
    flags: changes,
  },
  {
    name: "raft-done-twice",
    bug: "a write whose answer was lost is done again",
    file: "beyond/lin_kv.ts",
    from: "return answers.getOrInsertComputed(number, () => this.do(op));",
    to: "return this.do(op);",
    flags: raft,
  },
  {
    name: "raft-elects-once",
    bug: "nobody stands for election once there was a leader",
    file: "lib/blocks/raft.ts",
    from: "if (this.#silence < this.#electionTicks || isGone) return;",
    to: "if (this.#silence < ELECTION || isGone || this.#log.term > 0) return;",
    flags: "-w lin-kv --node-count 5 --concurrency 2n --rate 100 --disk " +
      `--nemesis kill ${recovery}`,
  },
  {
    name: "raft-half-is-enough",
    bug: "half of the members pass for a majority",
    file: "lib/blocks/raft.ts",
    from: "return Math.floor(this.members.length / 2) + 1;",
    to: "return Math.ceil(this.members.length / 2);",
    flags: evenRaft,
  },
  {
    name: "raft-install-not-synced",
    bug: "a snapshot is acknowledged before it is on the disk",
    file: "lib/blocks/raft.ts",
    from: `    return this.#whenSaved(() =>
      this.#node.send(from, appended({ term, round, match: index }))
    );`,
    to: `    return Promise.resolve(
      this.#node.send(from, appended({ term, round, match: index }))
    );`,
    flags: snapshots,
  },
  {
    name: "raft-leader-counts-unsynced",
    bug: "a leader counts itself before its own disk has the entry",
    file: "lib/blocks/raft.ts",
    from: "const index = this.#reached(this.#saved,",
    to: "const index = this.#reached(this.#log.last[0],",
    flags: alone,
  },
  {
    name: "raft-read-before-its-term",
    bug: "a new leader reads before it knows what is committed",
    file: "lib/blocks/raft.ts",
    from: "const at = Math.max(this.#commit, this.#first);",
    to: "const at = this.#commit;",
    flags: raft,
  },
  {
    name: "raft-read-without-a-quorum",
    bug: "a read is answered without a round that a majority confirms",
    file: "lib/blocks/raft.ts",
    from: "const isReady = read.round <= round && read.index <= this.#applied;",
    to: "const isReady = read.index <= this.#applied + 0 * round;",
    flags: raft,
  },
  {
    name: "raft-says-it-later",
    bug: "what was decided in a term is told, after the disk, in another",
    file: "lib/blocks/raft.ts",
    from: "if (this.#log.term === term) then();",
    to: "if (this.#log.term >= term) then();",
    flags: slowDisks,
  },
  {
    name: "raft-snapshot-not-restored",
    bug: "a restart begins behind the snapshot, without what is in it",
    file: "lib/blocks/raft.ts",
    from: "this.#machine.restore(snapshot.state);",
    to: "",
    flags: snapshots,
  },
  {
    name: "raft-snapshot-without-sessions",
    bug: "who starts from a snapshot does not know what was done",
    file: "beyond/lin_kv.ts",
    from: "      sessions: sessions.map(",
    to: "      sessions: sessions.slice(0, 0).map(",
    flags: snapshots,
  },
  {
    name: "raft-two-changes",
    bug: "a change of the members begins before the last one is committed",
    file: "lib/blocks/raft.ts",
    from:
      "if (this.#change !== undefined || this.#log.changedAt > this.#commit) {",
    to: "if (this.#log.changedAt < 0) {",
    flags: members,
  },
  {
    name: "raft-vote-not-synced",
    bug: "a vote is told before it is on the disk",
    file: "lib/blocks/raft.ts",
    from: `    return this.#whenSaved(() =>
      this.#node.send(from, voted({ term: this.#log.term, pre, granted }))
    );`,
    to: `    return Promise.resolve(
      this.#node.send(from, voted({ term: this.#log.term, pre, granted }))
    );`,
    flags: raft,
  },
  {
    name: "raft-votes-for-the-short",
    bug: "a log that is behind gets votes",
    file: "lib/blocks/raft.ts",
    from: "last[1] === lastTerm && last[0] >= index;",
    to: "last[1] === lastTerm;",
    flags: raft,
  },
];

const bugsOf: Readonly<Record<string, readonly Bug[]>> = {
  "unique_ids.ts": idsBugs,
  "broadcast.ts": broadcastBugs,
  "counter.ts": counterBugs,
  "kafka.ts": kafkaBugs,
  "txn.ts": txnBugs,
  "beyond/g_set.ts": setBugs,
  "beyond/list_append.ts": listBugs,
  "beyond/lin_kv.ts": raftBugs,
};

export const mutants: readonly Mutant[] = Object.entries(bugsOf).flatMap((
  [script, bugs],
) => bugs.map((bug) => ({ ...bug, script })));
