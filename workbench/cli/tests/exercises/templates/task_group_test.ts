/** The Python library's handling of errors that a task group has wrapped. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { Learner } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const TIMEOUT = 'RPCError(0, "no reply")';

/** Handles one request in nested task groups whose tasks raise these errors. */
function handle(...errors: readonly string[]) {
  using learner = new Learner("python");
  const program = `
import asyncio
from maelstrom import Message, Node, RPCError

node = Node()
node.id = "n0"

async def fail(error):
    raise error

@node.on("work")
async def work(request):
    async with asyncio.TaskGroup(), asyncio.TaskGroup() as inner:
        for error in [${errors.join()}]:
            inner.create_task(fail(error))

node._receive(Message("c0", "n0", {"type": "work", "msg_id": 1}))
node._loop.run_until_complete(asyncio.wait(node._tasks))
`;
  return spawnSync("python3", ["-c", program], {
    cwd: learner.root,
    encoding: "utf8",
  });
}

Deno.test(
  "a timeout in a task group is like any other, and hides no bug",
  needs("python3", "slow"),
  () => {
    const replied = handle(TIMEOUT, TIMEOUT);
    assert.equal(replied.status, 0, replied.stderr);
    assert.equal(JSON.parse(replied.stdout).body.code, 0);

    const logged = handle("TimeoutError()", TIMEOUT);
    assert.deepEqual([logged.status, logged.stdout], [0, ""], logged.stderr);

    const crashed = handle(TIMEOUT, 'ValueError("planted bug")');
    assert.deepEqual([crashed.status, crashed.stdout], [1, ""]);
    assert.match(crashed.stderr, /planted bug/);
  },
);
