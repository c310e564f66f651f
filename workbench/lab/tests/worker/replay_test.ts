/** Tests of the replays that find local variables and endless loops. */
import assert from "node:assert/strict";
import { parseTestOptions } from "@glomers/cli/commands";
import { LoopFinder } from "@glomers/cluster/loader";
import { simulate } from "@glomers/cluster/run";
import {
  NodeScope,
  type SimulationSettings,
} from "@glomers/cluster/simulation";
import { EventRecorder } from "@glomers/search";
import { loadSource } from "../../worker/program.ts";
import { recordLocals } from "../../worker/record_locals.ts";

const FLAGS =
  "--bin - --seed s -w echo --node-count 1 --concurrency 4 --time-limit 0.2 --rate 100 --latency 20";

/** Runs a handler whose body begins on line 2. */
async function run(
  body: string,
  settings: SimulationSettings,
  loops?: LoopFinder,
) {
  const text =
    `export default (node) => { let count = 0; node.serve("echo", { async echo({ echo }) {
    ${body}
    return { type: "echo_ok", echo } } }) }`;
  const program = await loadSource(
    { main: "a.ts", files: { "a.ts": text } },
    loops,
  );
  try {
    return await simulate(
      parseTestOptions(FLAGS.split(" ")),
      program,
      settings,
    );
  } finally {
    NodeScope.leave();
  }
}

async function record(body: string, replayed = body) {
  const recorder = new EventRecorder();
  const events = recorder.finish((await run(body, recorder.settings)).history);
  assert.ok(events);
  const times = events.events.map(({ time }) => time);
  const locals = await recordLocals(
    events,
    times,
    (settings) => run(replayed, settings),
  );
  return { messages: events.messages, locals };
}

Deno.test("concurrent calls have their own locals, as of the instant of sending", async () => {
  const { messages, locals } = await record(`const log = [count++]; let none;
    const write = node.linKv.write(echo, (await node.sleep(50), log));
    log.push("later"); await write;`);
  const writes = messages.filter(({ type }) => type === "write");
  assert.ok(writes.length > 2);
  for (const { id, text } of writes) {
    const { key: echo, value: log } = JSON.parse(text);
    assert.deepEqual(locals?.bySentMessage.get(id)?.calls, [
      {
        name: "echo",
        file: "a.ts",
        line: 3,
        values: { echo, log, none: "<undefined>" },
      },
    ]);
  }
});

Deno.test("recording locals does not change the run", async () => {
  const { locals } = await record(`
    const spy = new Proxy({ get a() { return count++ } }, { ownKeys: () => (count++, []) })
    a:for(var i=0;i<3;i++)if(i)continue a;else count++;switch(i){case 3:let j=await await i;default:}
    do count++;while(false)
    class A{static{count++}f=()=>Math.abs(1);constructor(g=()=>Date.now()){g()}}
    for await(const x of [new A().f()])try{throw x}catch(e){count+=e}
    const make=function(){return(n)=>(async()=>await n)()}
    await node.linKv.write("k", await make()(count))`);
  assert.ok(locals?.bySentMessage.size);
});

Deno.test("the locals of a replay that differs are not used", async () => {
  assert.equal((await record("", "echo = 1;")).locals, undefined);
});

const FINITE = "a: for (let i = 0; i < 9; i++)";
for (
  const [name, line, body] of [
    ["around a finite loop", 2, `while (true)\n${FINITE} {}`],
    ["inside a finite loop", 3, `${FINITE} {\nwhile (true); }`],
    ["whose error is caught", 3, "for (;;) try {\nfor (;;) await 0 } catch {}"],
  ] as const
) {
  Deno.test(`an endless loop ${name} is found`, async () => {
    let ticks = 0;
    const loops = new LoopFinder(100, () => ticks++);
    await assert.rejects(run(body, { onEvent: () => loops.check() }, loops), {
      position: { file: "a.ts", line },
    });
  });
}
