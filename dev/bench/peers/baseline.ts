/**
 * The baseline for `check`: a bare loop that reads a JSONL history, parses each
 * line and pairs every invocation with its completion. It checks nothing and
 * keeps no completed operations.
 *
 * @module
 */

interface Event {
  readonly type: string;
  readonly process: number;
}

const pending = new Map<number, Event>();
let operations = 0;
for (const line of Deno.readTextFileSync(Deno.args[0]).split("\n")) {
  if (line === "") continue;
  const event: Event = JSON.parse(line);
  if (event.type === "invoke") pending.set(event.process, event);
  else if (pending.delete(event.process)) operations++;
}
console.log(`${operations} operations`);
