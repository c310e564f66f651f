/** Tests histories in which each record is a whole operation. */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import {
  jsonLines,
  readText,
  refusalAt,
  summarizeEvents,
} from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const eventsOf = async (records: readonly unknown[]) =>
  summarizeEvents((await readText(jsonLines(records))).history);

Deno.test("intervals: each record becomes two events in time order, whatever its field names", async () => {
  const input = (op: string, value: unknown) => ({ op, value });
  const day = "2026-01-02T03:04:05";
  const written = [
    [
      {
        ClientId: 0,
        Input: input("write", 1),
        Call: 10,
        Output: 0,
        Return: 20,
      },
      { ClientId: 1, Input: input("read", 0), Call: 15, Output: 1, Return: 40 },
    ],
    [
      { client_id: 1, op: "read", output: 1, start_time: 1.5, end_time: 4 },
      { client_id: 0, op: "write", input: 1, start_time: 1, end_time: 2.5 },
    ],
    [
      {
        process: 0,
        f: "write",
        value: 1,
        index: 1,
        invoked: 10,
        completed: 20,
      },
      {
        process: 1,
        f: "read",
        value: null,
        result: 1,
        index: 1,
        invoked: 15,
        completed: 40,
      },
    ],
    [
      {
        thread: 0,
        input: ["write", 1],
        call: `${day}Z`,
        return: `${day}.000000002Z`,
      },
      {
        thread: 1,
        input: "read",
        output: 1,
        call: `${day}.000000001Z`,
        return: `${day}.1Z`,
      },
    ],
  ];
  for (const records of written) {
    assert.deepEqual(await eventsOf(records), [
      "0 invoke write 1",
      "1 invoke read null",
      "0 ok write 1",
      "1 ok read 1",
    ]);
  }
});

Deno.test("intervals: keys are moved into the value", async () => {
  const written = [
    {
      ClientId: 0,
      Input: { op: "get", key: "x", value: "" },
      Output: { value: "a" },
      Call: 1,
      Return: 2,
    },
    {
      ClientId: 0,
      Input: { op: "put", key: "x", value: "b" },
      Output: {},
      Call: 3,
      Return: 4,
    },
    { ClientId: 0, f: "get", input: "x", output: "b", Call: 5, Return: 6 },
    {
      ClientId: 0,
      f: "get",
      input: ["x", null],
      output: "b",
      Call: 7,
      Return: 8,
    },
    { ClientId: 0, f: "get", key: "x", value: "b", Call: 9, Return: 10 },
  ];
  assert.deepEqual(await eventsOf(written), [
    '0 invoke get ["x",null]',
    '0 ok get ["x","a"]',
    '0 invoke put ["x","b"]',
    '0 ok put ["x","b"]',
    ...["", "", ""].flatMap(() => [
      '0 invoke get ["x",null]',
      '0 ok get ["x","b"]',
    ]),
  ]);
});

Deno.test("intervals: the outcome is derived from the end time, output and error", async (t) => {
  const call = { client: 0, f: "cas", input: [1, 2] };
  const ends = [
    [{ return: null }, undefined],
    [{ return: 9223372036854775807n }, undefined],
    [{ return: 9, output: false }, "fail"],
    [{ return: 9, output: { ok: false } }, "fail"],
    [{ return: 9, error: "timeout" }, "info"],
    [{ return: 9, error: "conflict", type: "fail" }, "fail"],
    [{ return: 9, error: "", output: true }, "ok"],
  ] as const;
  for (const [end, type] of ends) {
    const text = jsonLines([{ ...call, call: 1, ...end }]);
    const { history } = await readText(text);
    assert.deepEqual(
      history.map((op) => op.type).slice(1),
      type === undefined ? [] : [type],
    );
  }
  await wording.rejects(
    t,
    readText(jsonLines([{ ...call, call: 2, return: 1 }])),
    refusalAt(1),
  );
});

Deno.test("intervals: a status or a success flag determines the outcome", async () => {
  const record = { client: 0, f: "write", value: 1, call: 10, return: 20 };
  const outcomes = [
    [{ success: true }, "ok"],
    [{ success: false }, "info"],
    [{ status: "fail" }, "fail"],
    [{ status: "Succeeded" }, "ok"],
    [{ status: "timeout" }, "info"],
  ] as const;
  for (const [outcome, type] of outcomes) {
    const events = await eventsOf([{ ...record, ...outcome }]);
    assert.deepEqual(events, ["0 invoke write 1", `0 ${type} write 1`]);
  }
});

Deno.test("intervals: a numeric function is rejected", async (t) => {
  const record = {
    ClientId: 0,
    Input: { Op: 1, Value: 1 },
    Call: 1,
    Return: 2,
  };
  await wording.rejects(t, readText(jsonLines([record])), refusalAt(1));
});

Deno.test("intervals: at equal times, an invocation precedes another client's completion", async (t) => {
  const op = (client: number, value: number, call: number, end: number) => ({
    client,
    f: "write",
    value,
    call,
    return: end,
  });
  assert.deepEqual(
    await eventsOf([
      op(0, 1, 0, 5),
      op(1, 2, 5, 9),
      op(0, 3, 5, 5),
      op(0, 4, 5, 9),
    ]),
    [
      "0 invoke write 1",
      "1 invoke write 2",
      "0 ok write 1",
      "0 invoke write 3",
      "0 ok write 3",
      "0 invoke write 4",
      "1 ok write 2",
      "0 ok write 4",
    ],
  );
  const { notes } = await readText(
    jsonLines([op(0, 1, 0, 5), op(1, 2, 0, 5), op(0, 3, 5, 9), op(1, 4, 5, 9)]),
  );
  await wording.assert(t, notes.join("\n"));
});

Deno.test("intervals: events with start and end fields remain events", async (t) => {
  const times = { start: 1, end: 2 };
  const records = [
    { type: "invoke", process: 0, f: "read", value: null, ...times },
    { type: "ok", process: 0, f: "read", value: 3, ...times },
  ];
  assert.deepEqual(await eventsOf(records), [
    "0 invoke read null",
    "0 ok read 3",
  ]);
  await wording.rejects(
    t,
    readText(
      jsonLines(
        [{ process: 1, f: "read", ...times }, records[0]].map((
          { end: _, ...fields },
          i,
        ) => i === 0 ? { ...fields, end: 2 } : { ...fields, start: null }),
      ),
    ),
    refusalAt(2),
  );
});

Deno.test("intervals: any sequential clients produce a well-formed history", async () => {
  const client = fc.array(fc.tuple(fc.nat(2), fc.nat(2)), { maxLength: 5 });
  await fc.assert(
    fc.property(fc.array(client, { minLength: 1 }), async (clients) => {
      const records = clients.flatMap((durations, client) => {
        let now = 0;
        return durations.map(([pause, length], i) => {
          const call = now + pause;
          now = call + length;
          return { client, f: "write", value: i, call, return: now };
        });
      });
      if (records.length === 0) return;
      const { history } = await readText(jsonLines(records));
      assert.equal(history.length, 2 * records.length);
      const begun = new Map<unknown, number>();
      for (const { type, process, value, time } of history) {
        const record = records.find((candidate) =>
          candidate.client === process && candidate.value === value
        );
        assert.equal(time, type === "invoke" ? record?.call : record?.return);
        if (type === "invoke") begun.set(process, time);
      }
    }),
    { numRuns: 200 },
  );
});
