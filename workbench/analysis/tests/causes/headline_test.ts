/** Tests that the first finding is the one that decided the verdict. */
import assert from "node:assert/strict";
import { ErrorCode, message, type Program, RpcError } from "@glomers/maelstrom";
import { formatFindings } from "@glomers/checkers/findings";
import { kindsOf } from "@glomers/cluster";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { LiveDocument } from "@glomers/store/document";
import { diagnosed } from "@glomers/test-support/runs";
import { JournalView } from "../../causes/journal_view.ts";

const ECHO = "-w echo --rate 10 --time-limit 4 --seed 1";

/** Fails one early request, and every request after the tenth. */
const getsStuck: Program = (node) => {
  let count = 0;
  node.serve("unique-ids", {
    generate() {
      if (++count === 2) throw new RpcError(ErrorCode.crash, "old error");
      if (count > 10) throw new RpcError(ErrorCode.crash, "no leader");
      return { type: "generate_ok", id: count };
    },
  });
};

Deno.test("headline: a stuck node is not explained by an old error", async () => {
  const { run, text } = await diagnosed(
    getsStuck,
    "-w unique-ids --node-count 1 --rate 10 --time-limit 8 --seed 1 --recovers-within 1",
    [{ at: 2000, do: "pause", node: "n0" }, {
      at: 2100,
      do: "resume",
      node: "n0",
    }],
  );
  assert.equal(run.findings[0].type, "stuck");
  assert.match(text, /no leader/);
  assert.doesNotMatch(text, /old error/);
});

const note = message("note", {});

/** On n0, leaves clients waiting and fails an assertion on the eighth note. */
const rejectsNote: Program = (node) => {
  let count = 0;
  node.on(note, () => {
    if (++count === 8) node.log("assertion failed: bad note");
  });
  node.serve("echo", {
    async echo({ echo }) {
      if (node.id === "n0") await new Promise(() => {});
      node.send("n0", note({}));
      return { type: "echo_ok", echo };
    },
  });
};

Deno.test("headline: an assertion shows the message that triggered it", async () => {
  const options = parseRun(
    `--program - ${ECHO} --node-count 2`.split(" "),
  );
  const document = new LiveDocument();
  const result = await simulate(options, rejectsNote, {
    onMessage: (event) => document.onMessage(event),
  });
  const text = formatFindings(document.finish(options, result).findings).join(
    "\n",
  );
  assert.match(text, /received `note` from n1/);
  assert.doesNotMatch(text, /`echo`/);
});

Deno.test("headline: a reply from another node answers a client's request", async () => {
  const { run } = await diagnosed(
    getsStuck,
    "-w unique-ids --node-count 2 --time-limit 1 --seed 1",
  );
  assert.ok(run.messages);
  const { names, from } = run.messages;
  const sender = names.indexOf("n0");
  const replaced = from.slice();
  from.forEach((name, position) => {
    if (name === sender) replaced[position] = names.indexOf("n1");
  });
  const journal = JournalView.of({
    ...run,
    messages: { ...run.messages, from: replaced },
  });
  const [request] = journal.sentTo("n0");
  assert.deepEqual(journal.repliesTo(request).map(({ from }) => from), ["n1"]);
});

/** Acknowledges values, and has not spread them when it sends to no known node. */
const abortsEarly: Program = (node) => {
  node.serve("broadcast", {
    topology: () => ({ type: "topology_ok" }),
    broadcast: () => ({ type: "broadcast_ok" }),
    read: () => ({ type: "read_ok", messages: [] }),
  });
  node.after(2000, () => node.send("nobody", note({})));
};

Deno.test("headline: an aborted run has no lost values", async () => {
  const flags = "--program - -w broadcast --rate 20 --time-limit 4 --seed 1";
  const result = await simulate(parseRun(flags.split(" ")), abortsEarly);
  assert.deepEqual(kindsOf(result), ["error"]);
  assert.deepEqual(result.findings.map(({ type }) => type), ["error"]);
});
