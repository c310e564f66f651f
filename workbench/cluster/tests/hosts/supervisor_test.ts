/** Tests the rulings that all hosts share. */
import assert from "node:assert/strict";
import { type DiskFault } from "../../disk/disk_fault.ts";
import { Supervisor } from "../../hosts/supervisor.ts";
import { type Packet } from "../../network/journal.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const MESSAGE = '{"src":"n0","dest":"c0","body":{"type":"init_ok"}}';

/** Starts a node whose events are recorded by name. */
function supervise(fault?: DiskFault) {
  const events: Record<string, string> = {};
  const record = (name: string) => (text: string) => void (events[name] = text);
  const supervisor = new Supervisor("n0", {
    sent: record("sent"),
    failed: record("failed"),
    exited: record("exited"),
    stopped: record("stopped"),
    unsupported: record("unsupported"),
  }, { now: () => 0, log() {}, disk: { fault } });
  return { supervisor, streams: supervisor.started(), events };
}

Deno.test("supervisor: an exit on an intact disk is a crash, even with status 0", () => {
  const { supervisor, streams, events } = supervise();
  streams.stdout(bytes(MESSAGE));
  streams.stderr(bytes("my disk is damaged"));
  supervisor.exited({ cause: "status 0" });
  assert.deepEqual(Object.keys(events), ["sent", "exited"]);
  assert.match(events.exited, /status 0.*my disk is damaged/s);
});

Deno.test("supervisor: a message that a crash cuts off does not hide the crash", () => {
  const { supervisor, streams, events } = supervise();
  streams.stdout(bytes('{"src":'));
  supervisor.exited({ cause: "signal SIGSEGV" });
  assert.deepEqual(Object.keys(events), ["exited"]);
  assert.match(events.exited, /SIGSEGV.*"src":/s);
});

for (const fault of ["damaged", "full"] as const) {
  Deno.test(`supervisor: a ${fault} disk excuses an exit`, () => {
    const { supervisor, streams, events } = supervise(fault);
    streams.stderr(bytes("giving up\n"));
    supervisor.exited({ cause: "status 1" });
    assert.deepEqual(Object.keys(events), ["stopped"]);
    assert.match(events.stopped, new RegExp(`${fault}.*giving up`));
  });
}

Deno.test("supervisor: a damaged disk does not excuse garbage", () => {
  const { streams, events } = supervise("damaged");
  streams.stdout(bytes("garbage\n"));
  assert.deepEqual(Object.keys(events), ["failed"]);
});

Deno.test("supervisor: an exit at a limit of the host has no verdict", () => {
  const { supervisor, events } = supervise();
  supervisor.exited({ cause: "status 1", hostLimit: "No sockets." });
  assert.deepEqual(events, { unsupported: "No sockets." });
});

Deno.test("supervisor: only a node that has never printed is advised to flush", () => {
  const { supervisor, streams } = supervise();
  assert.match(supervisor.evidence, /flush/i);
  streams.stdout(bytes(`${MESSAGE}\n`));
  supervisor.killed();
  supervisor.started();
  assert.equal(supervisor.evidence, "");
});

Deno.test("supervisor: the stdout of a killed incarnation is ignored", () => {
  const { supervisor, streams, events } = supervise();
  supervisor.killed();
  streams.stdout(bytes(`${MESSAGE}\n`));
  supervisor.started();
  streams.stdout(bytes("garbage\n"));
  assert.deepEqual(events, {});
});
/** Returns the report of a node that receives a line, logs another and exits. */
function exitAfter(line: string, logged: string): string {
  const { supervisor, streams, events } = supervise();
  const packet = { src: "n1", dest: "n0", body: { type: "gossip" } } as Packet;
  supervisor.received(packet, line);
  streams.stderr(bytes(`${logged}\n`));
  supervisor.exited({ cause: "status 1" });
  return events.exited;
}

const TOO_LONG = "2027/01/01 10:00:00 bufio.Scanner: token too long";

Deno.test("supervisor: a line that Go's library cannot read is named, with its size in bytes", () => {
  assert.match(
    exitAfter("é".repeat(35_000), TOO_LONG),
    /type gossip from n1 with 70,000 bytes.* below 65,536 bytes/,
  );
});

Deno.test("supervisor: a long line is not blamed for another crash, nor a short one for this crash", () => {
  assert.doesNotMatch(
    exitAfter("x".repeat(70_000), "panic: index out of range"),
    /65,536/,
  );
  assert.doesNotMatch(exitAfter("x".repeat(65_535), TOO_LONG), /65,536/);
});
