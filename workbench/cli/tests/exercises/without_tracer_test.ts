/** Checking a stage of a compiled language where the tracer is unavailable. */
import assert from "node:assert/strict";
import {
  compiled,
  isAvailable,
  Learner,
  needs,
  shell,
} from "@glomers/test-support/system";
import { fixture } from "./templates/project.ts";

/** An echo node that does not use the project's library, and has no threads. */
const RUST_WITHOUT_THREADS = `use serde_json::{json, Value};
fn main() {
    for line in std::io::stdin().lines() {
        let request: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let body = &request["body"];
        let kind = format!("{}_ok", body["type"].as_str().unwrap());
        let mut reply = json!({"type": kind, "in_reply_to": body["msg_id"]});
        if let Some(echo) = body.get("echo") {
            reply["echo"] = echo.clone();
        }
        let (src, dest) = (&request["dest"], &request["src"]);
        println!("{}", json!({"src": src, "dest": dest, "body": reply}));
    }
}`;

/** Checks a stage in a process that may not use ptrace. */
function checkWithoutTracer(
  learner: Learner,
  stage: string,
  variables = "",
): ReturnType<typeof shell> {
  const prefix = isAvailable("linux-x64")
    ? `${compiled("container")} no-ptrace`
    : "";
  return shell(`${variables} ${prefix} "$GLOMERS" ${stage}`, learner.root);
}

Deno.test(
  "without the tracer, Go is simulated as WebAssembly",
  needs("cc", "go", "TRIES=all"),
  async () => {
    using learner = new Learner("go");
    const failed = await checkWithoutTracer(learner, "4");
    assert.equal(failed.code, 1, failed.text);
    const [, replay] = /^replay +(.*)/m.exec(failed.text) ?? [];
    assert.match(replay, /--program bin\/counter\.wasm/);
    const replayed = await shell(replay, learner.root);
    assert.notEqual(replayed.code, 0, replayed.text);
    assert.match(replayed.text, /not-supported/);

    learner.write(
      "cmd/counter/main.go",
      Deno.readTextFileSync(fixture("solutions/go/counter.go")),
    );
    const { code, text } = await checkWithoutTracer(learner, "4");
    assert.equal(code, 0, text);
    assert.deepEqual(learner.project.progressOf("4"), { passed: true });
  },
);

Deno.test(
  "without the tracer, the Rust library runs in real time",
  needs("cc", "cargo", "TRIES=all"),
  async () => {
    using learner = new Learner("rust");
    const { code, text } = await checkWithoutTracer(learner, "1");
    assert.equal(code, 1, text);
    assert.match(text, /threads/);
    assert.match(text, /^replay .* test /m);
  },
);

Deno.test(
  "without the tracer, Rust without threads is simulated if the WASI target is installed",
  needs("cc", "cargo", "rustc-wasi", "TRIES=all"),
  async () => {
    using learner = new Learner("rust");
    learner.write("src/bin/echo.rs", RUST_WITHOUT_THREADS);
    const { code, text } = await checkWithoutTracer(learner, "1");
    assert.equal(code, 0, text);
    assert.deepEqual(learner.project.progressOf("1"), { passed: true });
    assert.doesNotMatch(text, /rustup target add/);

    // A system root without libraries hides the installed target.
    const lacking = await checkWithoutTracer(
      learner,
      "1",
      "CARGO_TARGET_WASM32_WASIP1_RUSTFLAGS=--sysroot=.",
    );
    assert.equal(lacking.code, 0, lacking.text);
    assert.match(lacking.text, /rustup target add/);
    assert.equal(learner.project.progressOf("1").realTime, true);
  },
);
