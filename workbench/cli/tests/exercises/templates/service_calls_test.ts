/** Checks that a task's calls of a service exist in each node library. */
import assert from "node:assert/strict";
import { allStages, findStage } from "@glomers/exercises";
import { type LanguageId, libraryCall } from "@glomers/exercises/service-calls";
import { Learner, TOOLS_BY_LANGUAGE } from "@glomers/test-support/system";
import { formatTask } from "../../../commands/exercises/stage_text.ts";
import { languages } from "../../../project/languages.ts";
import { TemporaryProject } from "./project.ts";
import { needs } from "@glomers/test-support";

/** A program that uses some expressions, and the command that verifies it. */
interface Probe {
  program(expressions: readonly string[]): string;
  /** The command that takes the program's path, if a build is not enough. */
  readonly verify?: readonly string[];
}

const PROBES: Readonly<Record<LanguageId, Probe>> = {
  typescript: {
    program: (expressions) =>
      `import { ErrorCode, type Node } from "./lib/maelstrom.ts";
      export async function probe(node: Node) {
        const [key, value, from, to, create] = ["k", 0, 0, 1, true] as const;
        ${expressions.join(";\n")}
      }`,
    verify: [Deno.execPath(), "check"],
  },
  python: {
    program: (expressions) =>
      [
        "import asyncio",
        "from unittest.mock import AsyncMock",
        "from maelstrom import KV, ErrorCode",
        "async def probe(node, key, value, old, new, create_if_not_exists):",
        ...expressions.map((expression) => `    ${expression}`),
        'asyncio.run(probe(AsyncMock(), "k", 0, 0, 1, True))',
      ].join("\n"),
    verify: ["python3"],
  },
  go: {
    program: (expressions) =>
      `package main
      import "context"
      import "fmt"
      import maelstrom "github.com/jepsen-io/maelstrom/demo/go"
      func main() {
        node, ctx := maelstrom.NewNode(), context.TODO()
        key, value, from, to, create := "k", 0, 0, 1, true
        ${expressions.map((code) => `fmt.Println(${code})`).join("\n")}
      }`,
  },
  rust: {
    program: (expressions) =>
      `use maelstrom::*;
      fn probe(node: &Node<()>) -> Result {
        let (key, value, from, to, create) = ("k", 0, 0, 1, true);
        ${expressions.map((code) => `let _ = Value::from(${code});`).join("\n")}
        Ok(())
      }
      fn main() { Node::builder(()).every(Duration::ZERO, probe).run() }`
        .replaceAll(".read(", ".read::<u64>("),
  },
};

const requests = allStages.flatMap(({ stage }) => stage.services ?? []);

for (const language of languages) {
  const { id, title } = language;
  if (id === "other") continue;

  Deno.test(`a task in ${title} shows the calls of its library`, () => {
    using learner = new Learner(id);
    const task = formatTask(findStage("4")!, learner.project);
    for (const request of findStage("4")!.stage.services!) {
      assert.ok(task.includes(libraryCall(request, id).code), task);
    }
    assert.equal(task.includes("create_if_not_exists"), id === "python");
    for (const stage of ["3b", "3c", "6b"]) {
      const text = formatTask(findStage(stage)!, learner.project);
      assert.equal(text.includes("node.on(share"), id === "typescript");
    }
  });

  Deno.test(
    `the ${title} library has the calls of the tasks`,
    needs(...TOOLS_BY_LANGUAGE[id], "slow"),
    async () => {
      const expressions = requests.flatMap((request) => {
        const { code, description } = libraryCall(request, id);
        const errorCodes = description.match(/(?<=`)\w+(\.|::)\w+(?=`)/g) ?? [];
        return [code, ...errorCodes];
      });
      using project = new TemporaryProject(language);
      project.skipOptimization();
      const { program, verify } = PROBES[id];
      const path = await project.build("counter", program(expressions));
      if (verify !== undefined) project.assertSucceeds([...verify, path]);
    },
  );
}
