/** Tests what a power failure leaves of the files of a traced node. */
import assert from "node:assert/strict";
import { lstatSync, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { parseSimulateOptions } from "@glomers/cli/commands";
import { compiled, folderWith, testWithC } from "@glomers/test-support/system";
import { Random } from "@glomers/common/random";
import { VirtualScheduler } from "../../../clock/scheduler.ts";
import { type DataLoss } from "../../../disk/data_loss.ts";
import { type KillKind } from "../../../disk/kill_kind.ts";
import { Packet } from "../../../network/journal.ts";
import { LogBudget } from "../../../hosts/output/log_limit.ts";
import { listed } from "@glomers/test-support";

// cspell:ignore xyyyyyy

/** The number of nodes, each of which draws its own outcome. */
const NODES = listed({ quick: 8, all: 24 });
/** The same number for the file systems that have more outcomes. */
const MORE_NODES = listed({ quick: 20, all: 64 });
/** The duration of an incarnation, in ms. */
const UPTIME = 1000;
/** A flag with which no sync completes before the node is killed. */
const SLOW_DISK = "--disk-latency 1000000000";

/** The operations of `files.c` that one incarnation executes, and its end. */
type Incarnation = readonly [operations: string, kill?: KillKind];

interface Aftermath {
  /** The node's files, as in `a=xy d/ d/b=512x`. */
  readonly files: string;
  readonly losses: readonly DataLoss[];
}

function describeFolder(folder: string): string {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.sort().map((name) => {
    const path = join(folder, name);
    const status = lstatSync(path);
    if (status.isDirectory()) return `${name}/`;
    if (status.isSymbolicLink()) return `${name}->${readlinkSync(path)}`;
    assert.equal(status.mode & 0o777, 0o640 & ~Deno.umask());
    const content = readFileSync(path, "latin1").replaceAll("\0", "_")
      .replace(/(.)\1{9,}/g, (run, byte) => `${run.length}${byte}`);
    return `${name}=${content}`;
  }).join(" ");
}

/** Runs the same incarnations on many nodes, each in its own synced folder. */
async function run(
  incarnations: readonly Incarnation[],
  flags = "",
): Promise<Aftermath[]> {
  using store = folderWith({});
  const options = parseSimulateOptions([
    ...`-w echo --disk --seed 1 ${flags}`.trim().split(" "),
    "--bin",
    compiled("files"),
  ]);
  const { Tracer } = await import("../../../hosts/tracer/tracer.ts");
  const scheduler = new VirtualScheduler();
  const problems: string[] = [];
  const isWeaker = options.fileSystem !== "ordered";
  const length = isWeaker ? MORE_NODES : NODES;
  const ids = Array.from({ length }, (_, i) => `n${i}`);
  const losses = ids.map((): DataLoss[] => []);
  {
    using tracer = new Tracer(options, store.path);
    await scheduler.run(Promise.all(ids.map(async (id, i) => {
      const node = tracer.host(id, scheduler, {
        random: new Random(id),
        hasStalls: true,
        log: (text) => problems.push(text),
        logBudget: new LogBudget(() => scheduler.now()),
      }, {
        sent: () => problems.push("sent a message"),
        failed: (text) => problems.push(text),
        lostData: (lost) => losses[i].push(...lost),
      });
      // A deletion makes the new folder durable without waiting for the disk.
      let setup = `mkdir data/${id} open data/${id}/x unlink data/${id}/x`;
      if (isWeaker) setup += " sync";
      for (const [operations, kill] of incarnations) {
        node.start();
        const text = `" ${setup} cd data/${id} ${
          operations.replaceAll("OUTSIDE", `../../${id}`)
        } "`;
        node.deliver(new Packet(0, "n99", id, undefined, text));
        await new Promise<void>((resolve) => scheduler.after(UPTIME, resolve));
        node.kill(kill);
        setup = "";
      }
    })));
    const advice = tracer.review({ valid: false, findings: [] }, []);
    const hasLostNames = losses.flat().some(({ lost }) => lost !== "content");
    assert.equal(advice.join().includes("fsync"), hasLostNames);
  }
  assert.deepEqual(problems, []);
  return ids.map((id, i) => ({
    files: describeFolder(join(store.path, "data", id)),
    losses: losses[i],
  }));
}

async function assertOutcomes(
  incarnations: readonly Incarnation[],
  expected: readonly string[],
  flags?: string,
): Promise<void> {
  const outcomes = await run(incarnations, flags);
  // Garbage appears only where zeros may appear, and its bytes are random.
  const predictable = outcomes.filter(({ losses }) =>
    !losses.some((loss) => "hasGarbage" in loss)
  );
  assert.deepEqual(
    new Set(predictable.map(({ files }) => files)),
    new Set(expected),
  );
}

/** Creates the empty file `a` durably. */
const A = "open a fsync-path .";
/** Creates the files `a` and `b` durably. */
const AB = "open b write y fsync open a write x fsync fsync-path .";
/** Maps a durable file of two pages. */
const MAPPED = `${A} ftruncate 8192 fsync mmap`;

/** Each rule, its operations, and all that a power failure may leave. */
// deno-fmt-ignore
const RULES: readonly (readonly [string, string, ...string[]])[] = [
  ["any prefix of an append may survive", `${A} write xy`, "a=", "a=x", "a=xy"],
  ["close does not sync", `${A} write x close`, "a=", "a=x"],
  ["fsync covers earlier writes", `${A} write x fsync write y`, "a=x", "a=xy"],
  ["fdatasync covers the size", `${A} writev x y fdatasync`, "a=xy"],
  ["fsync covers other descriptors", `${A} write x fsync-path a`, "a=x"],
  ["fsync covers no other file", `${AB} write z fsync-path b`, "a=x b=y", "a=xz b=y"],
  ["fsync of a file does not cover its name", "open a write x fsync", "", "a=x"],
  ["fsync of a folder does not cover content", "open a write x fsync-path .", "a=", "a=x"],
  ["sync covers everything", "mkdir d open d/a write x sync", "d/ d/a=x"],
  ["syncfs covers everything", "open a write x syncfs", "a=x"],
  ["sync_file_range guarantees nothing", `${A} write x sync_file_range`, "a=", "a=x"],
  ["O_SYNC syncs each write", `${A} open-sync a write xy`, "a=xy"],
  ["O_DSYNC syncs each write", `${A} open-dsync a pwrite xy 1`, "a=_xy"],
  ["RWF_DSYNC syncs one write", `${A} pwrite-dsync x 0 pwrite y 1`, "a=x", "a=xy"],
  ["O_APPEND overrides an offset", `${AB} open-append a pwrite z 0`, "a=x b=y", "a=xz b=y"],
  ["O_TRUNC may leave an empty file", `${AB} open-trunc a write z`, "a=x b=y", "a= b=y", "a=z b=y"],
  ["an overwrite tears between sectors", `${A} write 1024x fsync pwrite 12y 506`, "a=1024x", "a=506xyyyyyy512x", "a=506x12y506x"],
  ["ftruncate needs a sync", `${A} write xy fsync ftruncate 1`, "a=xy", "a=x"],
  ["truncate needs a sync", `${A} truncate a 2`, "a=", "a=__"],
  ["fallocate needs a sync", `${A} fallocate 2`, "a=", "a=__"],
  ["a hole needs a sync", `${A} write xy fsync punch 1`, "a=xy", "a=_y"],
  ["copy_file_range needs a sync", `${AB} copy b`, "a=x b=y", "a=xy b=y"],
  ["sendfile needs a sync", `${AB} sendfile b`, "a=x b=y", "a=xy b=y"],
  ["splice waits for its pipe, and needs a sync", `${A} splice`, "a=", "a=z"],
  ["munmap does not sync", `${MAPPED} store x 0 munmap`, "a=8192_", "a=x8191_"],
  ["MS_ASYNC does not sync", `${MAPPED} store x 0 msync-async`, "a=8192_", "a=x8191_"],
  ["msync covers only its pages", `${MAPPED} store x 0 store y 8191 msync 4096`, "a=8191_y", "a=x8190_y"],
  ["msync follows a file to another name", `${MAPPED} link a b unlink a store x 0 msync 0`, "b=x8191_"],
  ["fsync covers a mapping", `${MAPPED} store x 0 munmap fsync`, "a=x8191_"],
  ["a rename is atomic, but not durable", `${AB} rename b a`, "a=x b=y", "a=y"],
  ["a folder sync covers a rename", `${AB} rename b a fsync-path .`, "a=y"],
  ["a rename does not sync content", `${A} write x fsync open b write y rename b a fsync-path .`, "a=", "a=y"],
  ["a descriptor follows a rename", `${A} rename a b fsync-path . write x fsync`, "b=x"],
  ["an exchange is atomic", `${AB} exchange a b`, "a=x b=y", "a=y b=x"],
  ["a folder moves with its files", "mkdir d open d/a write x sync rename d e", "d/ d/a=x", "e/ e/a=x"],
  ["folder changes survive in order", "mkdir d open d/a", "", "d/", "d/ d/a="],
  ["hard links share their content", `${A} link a b fsync-path . write x`, "a= b=", "a=x b=x"],
  ["a link needs a folder sync", `${A} link a b`, "a=", "a= b="],
  ["a replaced symbolic link may return", "symlink /x a symlink /y b sync rename b a", "a->/x b->/y", "a->/y"],
  ["a deletion is durable at once", `${AB} unlink b`, "a=x"],
  ["a reused inode is a new file", `${AB} close rename b a open ../../c write zz fsync`, "a=x b=y", "a=y"],
  ["a file that is moved in keeps its content", "open ../../t write x rename ../../t a", "", "a=x"],
];

for (const [rule, operations, ...expected] of RULES) {
  testWithC(
    `power failure: ${rule}`,
    () => assertOutcomes([[operations]], expected),
  );
}

/** Each case, its outcomes on ext4, and the others that POSIX permits. */
// deno-fmt-ignore
const NAMED_RULES: readonly (readonly [string, string, string[], string[]])[] = [
  ["a deletion and a creation", `${A} open b unlink a`, ["a=", "a= b=", "b="], [""]],
  ["two overwrites", `${MAPPED} pwrite x 0 pwrite y 8191`, ["a=8192_", "a=x8191_", "a=8191_y", "a=x8190_y"], []],
  ["a file that is moved in", "open OUTSIDE write x fsync pwrite y 0 rename OUTSIDE a fsync-path .", ["a=x", "a=y"], []],
  ["a folder that is moved in", "mkdir OUTSIDE open OUTSIDE/a fsync-path OUTSIDE open OUTSIDE/b rename OUTSIDE d fsync-path .", ["d/ d/a= d/b="], ["d/ d/a="]],
  ["an append", `${A} write x`, ["a=", "a=x"], ["a=_"]],
  ["the sync of a new file", "open a write x fsync", ["a=x"], [""]],
  ["the sync of a new folder", "mkdir d fsync-path d", ["d/"], [""]],
  ["a replacement", `${A} open b write y rename b a fsync-path .`, ["a=y"], ["a=", "a=_"]],
  ["a synced write after another", `${MAPPED} pwrite x 0 pwrite-dsync y 8191`, ["a=8191_y", "a=x8190_y"], []],
  ["a mapping that becomes writable", `${A} ftruncate 8192 mprotect store x 0 fsync store y 0`, ["a=x8191_", "a=y8191_"], []],
];

for (
  const [name, operations, onExt4, others] of listed({
    quick: NAMED_RULES.slice(0, 2),
    all: NAMED_RULES,
  })
) {
  testWithC(`power failure: ext4 and posix after ${name}`, async () => {
    await assertOutcomes([[operations]], onExt4, "--file-system ext4");
    await assertOutcomes(
      [[operations]],
      [...onExt4, ...others],
      "--file-system posix",
    );
  });
}

testWithC(
  "power failure: ext4 writes a rewritten file before later names",
  async () => {
    await assertOutcomes(
      [[`${A} write x fsync open-trunc a write yz close open b fsync-path .`]],
      ["a=yz b="],
      "--file-system ext4",
    );
  },
);

testWithC("sendfile to stderr reaches the node's log", async () => {
  await assert.rejects(
    run([["open a write copied sendfile-to-stderr a"]]),
    /copied/,
  );
});

testWithC("power failure: an incomplete sync guarantees nothing", async () => {
  for (const sync of ["open a write x fsync", "open-sync a write x"]) {
    const created = "open a open b unlink b";
    await assertOutcomes([[`${created} ${sync}`]], ["a=", "a=x"], SLOW_DISK);
  }
  await assertOutcomes([["open a fsync-path ."]], ["", "a="], SLOW_DISK);
});

testWithC(
  "power failure: a sync does not cover writes that follow its start",
  async () => {
    await assertOutcomes(
      [["open b open a unlink b write x fsync-in-thread write y"]],
      ["a=x", "a=xy"],
      "--disk-latency 100",
    );
  },
);

testWithC(
  "power failure: a process crash leaves data readable, but unsynced",
  async () => {
    const crashed = ["open a write x", "crash"] as const;
    await assertOutcomes([crashed], ["a=x"]);
    await assertOutcomes([crashed, [""]], ["", "a=", "a=x"]);
    await assertOutcomes([crashed, ["sync"]], ["a=x"]);
  },
);

testWithC("power failure: restored files are still followed", async () => {
  await assertOutcomes(
    [[`${A} link a b sync write xy`], ["open-trunc b write z fsync write w"]],
    ["a=z b=z", "a=zw b=zw"],
  );
  // The tracer does not follow a FIFO, which keeps its folder in existence.
  await assertOutcomes(
    [["mkdir d mkfifo d/p"], ["unlink d/p open d/a sync write x"]],
    ["d/ d/a=", "d/ d/a=x"],
  );
});

testWithC(
  "power failure: the seed decides the losses, which name the bytes",
  async () => {
    const incarnations = [[`${A} write xx fsync write yyy open b`]] as const;
    const outcomes = await run(incarnations);
    assert.deepEqual(await run(incarnations), outcomes);
    for (const [i, { files, losses }] of outcomes.entries()) {
      const [a, b] = files.split(" ");
      const size = a.length - "a=".length;
      assert.deepEqual(losses, [
        ...b ? [] : [{ path: `data/n${i}/b`, lost: "creation", size: 0 }],
        ...size === 5 ? [] : [{
          path: `data/n${i}/a`,
          lost: "content",
          ranges: [[size, 5]],
          sizeBefore: 5,
          sizeAfter: size,
        }],
      ]);
    }
  },
);

testWithC(
  "power failure: --p-corrupt flips one bit of a real file",
  async () => {
    const outcomes = await run(
      [[`${A} write x fsync`, "crash"]],
      "--p-corrupt 1 --file-system ordered",
    );
    for (const { files } of outcomes) {
      const flipped = files.charCodeAt("a=".length) ^ "x".charCodeAt(0);
      assert.ok(Number.isInteger(Math.log2(flipped)), files);
    }
  },
);

testWithC(
  "power failure: a huge file is a limit only if data can be lost",
  async () => {
    const huge = `open a ftruncate ${2 ** 30 + 1} ftruncate 0`;
    await assertOutcomes([[huge, "crash"]], ["a="]);
    await assert.rejects(run([[huge]]), /data\/n0\/a .* 1 GiB/);
  },
);
