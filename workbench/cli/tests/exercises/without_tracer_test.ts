/** The stages and the README's commands where the tracer is unavailable. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { findStage } from "@glomers/exercises";
import { seedCount } from "@glomers/search/exercises";
import {
  compiled,
  folderWith,
  Learner,
  shell,
} from "@glomers/test-support/system";
import { fixture } from "./templates/project.ts";
import { isAvailable, needs, rustForThreads } from "@glomers/test-support";

const read = (path: string): string =>
  Deno.readTextFileSync(join(INSTALLATION, path));
const solution = (path: string): string =>
  Deno.readTextFileSync(fixture(`solutions/${path}`));

/** Runs glomers in a process that may not use ptrace, and returns its output. */
async function expectExit(
  expected: number,
  args: string,
  cwd: string,
  variables = "",
): Promise<string> {
  const prefix = isAvailable("linux-x64")
    ? `${compiled("container")} no-ptrace`
    : "";
  const rust = Object.entries(rustForThreads()).map((pair) => pair.join("="));
  const line = `${rust.join(" ")} ${variables} ${prefix} "$GLOMERS" ${args}`;
  const { code, text } = await shell(line, cwd);
  assert.equal(code, expected, text);
  return text;
}

/** Checks an answer, and asserts the verdict, the progress and the runs. */
async function expectStage(
  learner: Learner,
  id: string,
  answer: string,
  outcome: "passed" | "passedFlyIo" | "failing",
): Promise<string> {
  const { project, root } = learner;
  const { exercise, stage } = findStage(id)!;
  learner.write(project.language.source(exercise.id), answer);
  const { failing: _, ...passes } = project.progressOf(id);
  const text = await expectExit(outcome === "passed" ? 0 : 1, id, root);
  const progress = project.progressOf(id);
  assert.deepEqual(
    { ...progress, figures: undefined },
    { ...passes, [outcome]: true, figures: undefined },
    text,
  );
  if (outcome === "passed") {
    const runs = seedCount(stage, project.language.isTraced);
    assert.ok(text.includes(` ${runs} runs`), text);
  }
  return text;
}

Deno.test(
  "without the tracer: TypeScript",
  needs("cc", "slow"),
  async () => {
    using learner = new Learner("typescript");
    await expectStage(learner, "1", read("unique_ids.ts"), "failing");
    await expectStage(learner, "1", read("echo.ts"), "passed");
    for (const search of ["fuzz --runs 2", "simulate --seeds 2"]) {
      const args = `${search} -w echo --bin "${INSTALLATION}/echo.ts" --jobs 1`;
      assert.match(await expectExit(0, args, learner.root), /--program/);
    }
  },
);

Deno.test(
  "without the tracer: Python",
  needs("cc", "python3", "slow"),
  async () => {
    using learner = new Learner("python");
    const wrong = read("examples/broadcast.py");
    const text = await expectStage(learner, "3c", wrong, "failing");
    assert.match(text, /^replay .* --host python/m);
    await expectStage(learner, "3c", solution("python/broadcast.py"), "passed");
  },
);

Deno.test(
  "without the tracer: Go",
  needs("cc", "go", "slow"),
  async () => {
    using learner = new Learner("go");
    const locked = solution("go/locked.go");
    const unlocked = locked.replace(/.*mutex\.\w+\(\)/g, "");
    assert.match(
      await expectStage(learner, "6a", unlocked, "passedFlyIo"),
      /main\.go:\d+/,
    );
    await expectStage(learner, "6a", locked, "passed");
  },
);

const RUST_RACE = `use maelstrom::*;
fn main() {
    Node::builder(0).on("generate", |node, request| {
        let id = *node.state();
        *node.state() += 1;
        Ok(node.reply(request, json!({"id": format!("{}-{id}", node.id())})))
    }).run();
}`;

Deno.test(
  "without the tracer: Rust",
  needs("cc", "cargo", "rustc-wasi-threads", "slow"),
  async () => {
    using learner = new Learner("rust");
    // The Rust that has this target may be older than the template requires.
    const manifest = read("exercises/templates/rust/Cargo.toml");
    learner.write("Cargo.toml", manifest.replace(/^rust-version.*\n/m, ""));
    // A system root without libraries hides the installed target.
    const hidden = "CARGO_TARGET_WASM32_WASIP1_THREADS_RUSTFLAGS=--sysroot=.";
    assert.match(
      await expectExit(2, "2", learner.root, hidden),
      /^ +rustup target add wasm32-wasip1-threads$/m,
    );
    assert.deepEqual(learner.project.progressOf("2"), {});

    const text = await expectStage(learner, "2", RUST_RACE, "passedFlyIo");
    const [, replay] = /^replay .*? (simulate .*)/m.exec(text) ??
      assert.fail(text);
    await expectExit(1, replay, learner.root);
    await expectStage(learner, "3c", solution("rust/broadcast.rs"), "passed");
  },
);

Deno.test(
  "without the tracer: the README's commands",
  needs("cc", "python3", "slow"),
  async () => {
    using folder = folderWith({});
    Deno.symlinkSync(
      join(INSTALLATION, "examples"),
      join(folder.path, "examples"),
    );
    const documented = (command: string): string =>
      new RegExp(`run\\.sh (${command} [^\`\n]+)`).exec(read("README.md"))![1];
    await expectExit(0, "--time-limit 2 1", folder.path);
    await expectExit(0, documented("new"), folder.path);
    await expectExit(1, documented("check"), folder.path);
    assert.match(
      await expectExit(1, `${documented("fuzz")} --seed py`, folder.path),
      /--host python/,
    );
  },
);
