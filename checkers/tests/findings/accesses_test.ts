/** Tests the order of the reads and writes in the timeline of a cycle. */
import assert from "node:assert/strict";
import {
  chunksOf,
  history,
  op,
  transactionHistory,
} from "@glomers/test-support/histories";
import { check, readHistory } from "../../mod.ts";
import { plain } from "../../findings/sentence.ts";

/** Returns the values that each step of a cycle's timeline mentions. */
function valuesByStep(model: string, type: string, text: string): unknown[][] {
  const history = transactionHistory(text);
  const result = check(history, model, { consistencyModels: ["serializable"] });
  const finding = result.findings?.find((finding) => finding.type === type);
  assert.ok(finding);
  return finding.steps.map((step) =>
    step.text.flatMap((part) => typeof part === "string" ? [] : [part.value])
  );
}

Deno.test("cycles: appends are listed in order, and a read is listed once", () => {
  const steps = valuesByStep(
    "list-append",
    "G0",
    `append y 2, r y [1 2]
     append y 1, append y 3

     r y [1 2 3]`,
  );
  assert.deepEqual(steps, [[2, [1, 2]], [1, 3], [[1, 2, 3]]]);
});

Deno.test("cycles: a write is listed between the reads that surround it", () => {
  const steps = valuesByStep(
    "list-append",
    "G-single-item",
    `r x [], append x 2, r x [1 2]
     append x 1`,
  );
  assert.deepEqual(steps, [[[], 2, [1, 2]], [1]]);
});

Deno.test("timelines: a shortened list keeps the element in question", () => {
  const elements = Array.from({ length: 40 }, (_, i) => 100 + i);
  const appends = elements.map((element) => `append x ${element}`).join(", ");
  const history = transactionHistory(
    `${appends}\n\nr x [${elements.toSpliced(25, 0, 120).join(" ")}]`,
  );
  const [{ steps }] = check(history, "list-append").findings ?? [];
  const [write, read] = steps.map(({ text }) => plain(text));
  assert.match(write, /120/);
  assert.match(read, /120,…,120/);
});

Deno.test("timelines: a named client keeps its name", async () => {
  const log =
    "client,op,key,value,start,end\nann,put,x,1,1,2\nann,put,x,2,3,4\nbob,get,x,1,5,6\n";
  for (const model of ["register", "rw-register"]) {
    const text = JSON.stringify(
      check(await readHistory(chunksOf(log)), model).findings,
    );
    assert.match(text, /client bob/i);
    assert.doesNotMatch(text, /client \d/i);
  }
});

Deno.test("timelines: a long set or drain still shows the element in question", () => {
  const elements = Array.from({ length: 80 }, (_, i) => 100 + i);
  const findingOf = (model: string, add: string, read: string) =>
    check(
      history(
        ...elements.filter((element) => element !== 143).flatMap((element) =>
          op(0, add, element, element)
        ),
        ...op(1, read, null, elements),
      ),
      model,
    ).findings![0];
  assert.match(
    plain(findingOf("linearizable-set", "add", "read").headline),
    /143/,
  );
  assert.match(
    plain(findingOf("total-queue", "enqueue", "drain").steps.at(-1)!.text),
    /143/,
  );
});
