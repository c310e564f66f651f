/** The check of a stage for races between a node's threads. */
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { exercises, findStage } from "@glomers/exercises";
import { parseRun } from "@glomers/cluster/options";
import {
  burstFlags,
  extremeFlags,
  flyIoFlags,
} from "@glomers/search/exercises";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { Learner, shell } from "@glomers/test-support/system";
import { describeRacesWithoutBurst } from "../../commands/exercises/race_check.ts";
import { parseTestOptions } from "../../commands/test.ts";
import { buildForRaces } from "../../project/build_for_races.ts";
import { fixture } from "./templates/project.ts";
import { needs } from "@glomers/test-support";

const GO = needs("linux-x64", "cc", "go", "slow");

const LOCKED = Deno.readTextFileSync(fixture("solutions/go/locked.go"));
const WITH_GAPS = LOCKED.replaceAll("// gap", "mutex.Unlock(); mutex.Lock()");
const UNLOCKED = LOCKED.replace(/.*mutex\.\w+\(\)/g, "");

/** Returns a Rust answer to stage 2 whose statements define `id`. */
const rustAnswer = (statements: string): string =>
  `use maelstrom::*;
  use std::sync::atomic::{AtomicU64, Ordering::*};
  use std::sync::mpsc::{channel, Sender};
  static NEXT: AtomicU64 = AtomicU64::new(0);
  fn main() {
      let (owner, additions) = channel::<(u64, Sender<u64>)>();
      std::thread::spawn(move || additions.iter().fold(0, |sum, (delta, reply)| {
          reply.send(sum).unwrap();
          sum + delta
      }));
      let add = move |delta| {
          let (reply, sum) = channel();
          owner.send((delta, reply)).unwrap();
          sum.recv().unwrap()
      };
      Node::builder(0).on(include_str!("type.txt"), move |node, request| {
          ${statements}
          node.reply(request, json!({"id": format!("{}-{id}", node.id())}));
          Ok(())
      }).run();
  }`;

/** Returns a Go answer to stage 2 whose statements set `id`. */
const goAnswer = (statements: string): string =>
  `package main
  import (_ "embed"; "shared"; maelstrom "github.com/jepsen-io/maelstrom/demo/go")
  //go:embed type.txt
  var replyType string\nfunc main() {
    get, set := make(chan int64), make(chan int64)
    go func() {
      var count int64
      for { select { case get <- count: case count = <-set: } }
    }()
    node, next := maelstrom.NewNode(), &shared.Next
    node.Handle("generate", func(request maelstrom.Message) error {
      var id int64
      use := func(value int64) int64 { id = value; return value + 1 }
      ${statements}
      return node.Reply(request, map[string]any{"type": replyType, "id": []any{node.ID(), id}})
    })
    next.Store(1)
    node.Run()
  }`;

/** Replaces the starter of `echo` with other files. */
function rearrange(
  { project, root }: Learner,
  files: Record<string, string>,
): void {
  Deno.removeSync(project.targetOf("echo").source);
  for (const [name, text] of Object.entries(files)) {
    Deno.mkdirSync(dirname(join(root, name)), { recursive: true });
    Deno.writeTextFileSync(join(root, name), text);
  }
}

/** Builds an answer, and asserts the verdict of each stage's burst. */
async function assertBursts(
  learner: Learner,
  source: string,
  stages: readonly string[],
  expected: boolean,
  moreFlags: readonly string[] = [],
): Promise<void> {
  const { project } = learner;
  Deno.writeTextFileSync(project.targetOf("echo").source, source);
  const { signal } = new AbortController();
  const { program = "", warning } = await buildForRaces(
    project.targetOf("echo"),
    signal,
  );
  assert.equal(warning, undefined);
  for (const id of stages) {
    const flags = burstFlags(findStage(id)!.stage).split(" ");
    const run = parseRun([...flags, ...moreFlags, "--program", program]);
    const { valid, explanation } = await new InProcessSeeds()
      .run({ run: { ...run, isExecutable: true } });
    assert.equal(valid, expected, `${id}: ${explanation.join("\n")}`);
  }
}

Deno.test(
  "a burst finds a gap between critical sections in Go",
  GO,
  async () => {
    using learner = new Learner("go");
    const stages = ["2", "3a", "5a", "6a", "7a"];
    await assertBursts(learner, LOCKED, stages, true);
    await assertBursts(learner, WITH_GAPS, stages, false);
  },
);

Deno.test(
  "a burst finds a gap inside an expression in a Go workspace",
  GO,
  async () => {
    using learner = new Learner("go");
    rearrange(learner, {
      "go.work": "go 1.27\nuse .\nuse ./shared\n",
      "shared/go.mod": "module shared\n",
      "shared/next.go":
        'package shared; import "sync/atomic"; var Next atomic.Int64',
      "cmd/echo/type.txt": "generate_ok",
      "cmd/echo/node.go": goAnswer(""),
    });
    const check = (statements: string, expected: boolean) =>
      assertBursts(learner, goAnswer(statements), ["2"], expected);
    await check(
      "for old := int64(0); !next.CompareAndSwap(old, use(old)); { old = next.Load() }",
      true,
    );
    await check("next.Store(use(next.Load()))", false);
    await check("set <- use(<-get)", false);
  },
);

Deno.test(
  "a burst finds a gap between locks, atomic operations or messages in Rust",
  needs("linux-x64", "cargo", "slow"),
  async () => {
    using learner = new Learner("rust");
    rearrange(learner, {
      "src/bin/echo/main.rs": "",
      "src/bin/echo/type.txt": "generate",
    });
    const check = (statements: string, expected: boolean) =>
      assertBursts(learner, rustAnswer(statements), ["2"], expected);
    await check("let mut id = node.state(); *id += 1;", true);
    await check("let id = add(1);", true);
    await check("let id = add(0); add(1);", false);
    await check("let id = NEXT.swap(NEXT.load(Relaxed) + 1, Relaxed);", false);
    await check("let id = *node.state(); *node.state() += 1;", false);
    await check(
      "let id = NEXT.load(SeqCst); NEXT.store(id + 1, SeqCst);",
      false,
    );
  },
);

Deno.test("a few requests expose handlers without any lock", GO, async () => {
  using learner = new Learner("go");
  const few = "--rate 100 --time-limit 0.3 --seed s1".split(" ");
  await assertBursts(learner, UNLOCKED, ["6a"], false, few);
});

Deno.test("a data race fails a stage and shows both lines", GO, async () => {
  using learner = new Learner("go");
  learner.write("cmd/txn/main.go", UNLOCKED);
  const { code, text } = await learner.glomers("6a");
  assert.equal(code, 1, text);
  const quotes = text.match(/ cmd\/txn\/main\.go:\d+:\n.*registers\[/g);
  assert.equal(quotes?.length, 2, text);
  assert.doesNotMatch(text, /in our benchmark|--fly-io-only/);
});

Deno.test("the runs of every stage can be performed in real time", () => {
  for (const stage of exercises.flatMap(({ stages }) => stages)) {
    const runs = [
      burstFlags(stage),
      ...extremeFlags(stage),
      flyIoFlags(stage),
      stage.benchmark.flags,
    ];
    for (const flags of runs.filter((flags) => flags !== undefined)) {
      const { noServices = false } = parseTestOptions(
        `${flags} --bin node`.split(" "),
      );
      assert.equal(noServices, flags.includes("--no-services"), flags);
    }
  }
});

Deno.test("a pass mentions switches at locks only if they took place", () => {
  using python = new Learner("python");
  using other = new Learner("other");
  const note = ({ project }: Learner, isRealTime: boolean): string =>
    describeRacesWithoutBurst(
      project.language,
      project.targetOf("echo").source,
      isRealTime,
    ) ?? "";
  assert.match(note(python, false), /at locks/);
  assert.match(note(python, true), /^No check/);
  assert.match(note(other, false), /^No check/);
});

Deno.test("a pass without the detector says how to get it", GO, async () => {
  using learner = new Learner("go");
  learner.write("cmd/txn/main.go", LOCKED);
  const { code, text } = await shell(
    'CGO_ENABLED=0 "$GLOMERS" 6a',
    learner.root,
  );
  assert.equal(code, 0, text);
  assert.match(text, /CGO_ENABLED=1/);
  assert.doesNotMatch(text, /detector\swas\son/);
  assert.equal(learner.project.levelOf("6a"), undefined);
});
