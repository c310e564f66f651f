/** Tests which notes about the reading of a file `check` prints. */
import assert from "node:assert/strict";
import { CheckFolder } from "@glomers/test-support/system";
import { loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const notesIn = ({ out }: { out: string }): string[] =>
  out.match(/^Note: .*/gm) ?? [];

Deno.test(
  "check: routine readings share one line, and warnings keep theirs",
  needs("slow"),
  async (t) => {
    using folder = new CheckFolder().write(
      "log.csv",
      "client,txn,op,key,value,start_ms,end_ms,status,zone",
      "0,1,INSERT,x,1,0,1,success,east",
      "0,1,SELECT,x,1,2,3,success,east",
      "0,1,COMMIT,,,4,5,success,east",
      "1,2,BEGIN,,,6,7,success,east",
      "1,2,SELECT,x,1,8,9,success,east",
    );
    const args = ["log.csv", "--model=rw-register", "--map=transaction=txn"];
    const printed = notesIn(await folder.check(...args, "--no-report"));
    const details = notesIn(await folder.checkInProcess(...args, "--dry-run"));
    // The warnings concern the unfinished transaction and the unused column.
    const [, ...warnings] = printed;
    assert.equal(warnings.length, 2, printed.join("\n"));
    assert.ok(warnings.every((note) => details.includes(note)));
    assert.ok(details.length > printed.length);
    await wording.assert(t, printed.join("\n"));
  },
);

Deno.test(
  "check: a finding can be traced to a named client",
  needs("slow"),
  async () => {
    using folder = new CheckFolder().write(
      "log.csv",
      "client,op,value,start_ms,end_ms,status",
      "ann,write,1,0,1,ok",
      "bob,read,2,2,3,ok",
    );
    const { out } = await folder.check("log.csv", "--no-report");
    assert.match(out, /^Client bob read 2\b.*\bbob is 1\b/ms);
  },
);

Deno.test("check: a second --model leaves a pass unknown, and a violation as it is", async () => {
  for (const [value, twice, once] of [[1, 2, 0], [2, 1, 1]]) {
    using folder = new CheckFolder().write(
      "log.csv",
      "client,op,value,start_ms,end_ms",
      "0,write,1,0,1",
      `1,read,${value},2,3`,
    );
    const codeWith = async (first: string) =>
      (await folder.checkInProcess(
        "log.csv",
        `--model=${first}`,
        "--model=register",
        "--no-report",
      )).code;
    assert.equal(await codeWith("kv"), twice);
    assert.equal(await codeWith("register"), once);
  }
});
