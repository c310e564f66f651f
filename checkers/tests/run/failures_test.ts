/**
 * Tests how the verdict reports error replies and replies that match no
 * request.
 */
import assert from "node:assert/strict";
import { summarizeFailures } from "../../findings/failures.ts";
import { type Op } from "../../history/history.ts";
import {
  integer,
  json,
  message,
  type Node,
  optional,
} from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const echo = message("echo", { echo: json, msg_id: optional(integer) });

type Request = { readonly echo?: unknown; readonly msg_id?: number };

/**
 * Runs one echo node.
 *
 * @param answer returns the bodies to send instead of a reply
 */
async function runWithReplies(
  answer: (request: Request, n: number) => readonly Record<string, unknown>[],
) {
  const program = (node: Node) => {
    let n = 0;
    node.on(echo, (request, { src }) => {
      for (const body of answer(request, n++)) {
        node.send(src, {
          body: { type: "echo_ok", echo: request.echo, ...body },
        });
      }
      return new Promise<never>(() => {}); // Prevents the automatic reply.
    });
  };
  const flags =
    "-w echo --bin - --node-count 1 --time-limit 2 --rate 5 --seed a";
  return await simulate(parseTestOptions(flags.split(" ")), program);
}

Deno.test("failures: errors are summarized with their name and text", async (t) => {
  const { valid, failures } = await runWithReplies(({ msg_id }, n) => [
    n % 2 === 0
      ? { in_reply_to: msg_id }
      : { in_reply_to: msg_id, type: "error", code: 13, text: "no disk" },
  ]);
  assert.equal(valid, false);
  await wording.assert(t, failures.join("\n"));
});

for (
  const [name, error] of [
    ["without a code", {}],
    ["with a string as its code", { code: "abort" }],
    ["with a code of its own", { code: 1234 }],
  ] as const
) {
  Deno.test(`failures: an error ${name} is quoted`, async (t) => {
    const { valid, failures } = await runWithReplies(({ msg_id }) => [
      { in_reply_to: msg_id, type: "error", text: "why", ...error },
    ]);
    assert.equal(valid, false);
    await wording.assert(t, failures.join("\n"));
  });
}

for (
  const [oddity, id] of [
    ["unaddressed", () => undefined],
    ["misshapen", String],
    ["unasked", (id) => id + 7],
  ] as [string, (id: number) => unknown][]
) {
  Deno.test(`failures: a reply that is ${oddity} is the first finding`, async (t) => {
    const { valid, findings: [first] } = await runWithReplies(
      ({ msg_id = 0 }) => {
        const in_reply_to = id(msg_id);
        return [in_reply_to === undefined ? {} : { in_reply_to }];
      },
    );
    assert.equal(valid, false);
    assert.deepEqual([first.type, first.called], ["unexpected-reply", oddity]);
    await wording.assert(t, first.details[0]);
  });
}

Deno.test("failures: requests without a reply are summarized as timeouts", async (t) => {
  const { valid, findings, failures } = await runWithReplies(() => []);
  assert.equal(valid, false);
  assert.equal(findings[0].type, "never-ok");
  await wording.assert(t, failures.join("\n"));
});

Deno.test("failures: a second reply is only a note", async (t) => {
  const { valid, findings, notes, failures } = await runWithReplies((
    { msg_id },
  ) => [
    { in_reply_to: msg_id },
    { in_reply_to: msg_id },
  ]);
  assert.equal(valid, true);
  assert.deepEqual(findings, []);
  assert.deepEqual(failures, []);
  await wording.assert(t, notes.join("\n"));
});

Deno.test("failures: a correct node gets no notes", async () => {
  const { valid, notes } = await runWithReplies(({ msg_id }) => [
    { in_reply_to: msg_id },
  ]);
  assert.equal(valid, true);
  assert.deepEqual(notes, []);
});

Deno.test("failures: operations that cannot succeed are not counted", async (t) => {
  const op = { index: 0, time: 0, process: 0, value: null };
  const history: Op[] = [
    { ...op, type: "invoke", f: "crash" },
    { ...op, type: "info", f: "crash" },
    { ...op, type: "invoke", f: "poll" },
    { ...op, type: "fail", f: "poll", error: [11, "not now"] },
  ];
  const [count, ...kinds] = summarizeFailures(history, ["crash"]);
  await wording.assert(t, count);
  assert.equal(kinds.length, 1);
  assert.deepEqual(summarizeFailures(history.slice(0, 2), ["crash"]), []);
});
