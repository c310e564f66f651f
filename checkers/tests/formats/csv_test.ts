/**
 * Tests the CSV reader on tables from spreadsheets, data frames and text
 * editors.
 */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import {
  readText,
  refusalAt,
  summarizeEvents,
} from "@glomers/test-support/histories";
import { loadWording, tries } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const table = `process,type,f,value,time
0,invoke,write,"[""x"",1]",1000
0,ok,write,"[""x"",1]",2000
1,invoke,read,,3000
1,ok,read,"a, b
c",4000
`;
const events = [
  '0 invoke write ["x",1]',
  '0 ok write ["x",1]',
  "1 invoke read null",
  '1 ok read "a, b\\nc"',
];

Deno.test("csv: delimiters, line endings and titles do not affect the history", async (t) => {
  const clean = await readText(table);
  assert.equal(clean.format, "csv");
  assert.deepEqual(summarizeEvents(clean.history), events);
  const saved = [
    table.replaceAll(/,(?! )(?!1\])/g, ";"),
    table.replaceAll(/,(?! )(?!1\])/g, "\t"),
    table.replaceAll("\n", "\r\n"),
    `\ufeff${table.replaceAll("\n", "\r")}`,
    table.trimEnd(),
    table.replace("process,type,f", "Process, Type ,F"),
    table.replace("\n", "\n,,,,\n\n"),
    table.replaceAll(/(?<=^\d|000$)/gm, ".0"),
  ];
  for (const text of saved) {
    for (const size of [1, 1 << 16]) {
      assert.deepEqual(await readText(text, size), clean, text);
    }
  }
  for (const above of ["sep=,\n", "My test, Monday\n\n"]) {
    const { history, notes } = await readText(above + table);
    assert.deepEqual(history, clean.history);
    await wording.assert(t, notes[0]);
  }
});

Deno.test("csv: columns may be in any order, and default to the standard order without a header", async (t) => {
  const other = await readText(
    "time;f;key;type;value;process;note\n1;write;x;invoke;a b;n1;\n" +
      "2;write;x;ok;TRUE;n1;what, ever\n",
  );
  assert.deepEqual(summarizeEvents(other.history), [
    '0 invoke write "a b"',
    "0 ok write true",
  ]);
  const unnamed = await readText(table.slice(table.indexOf("\n") + 1));
  assert.deepEqual(summarizeEvents(unnamed.history), events);
  await wording.assert(t, unnamed.notes[0]);
});

Deno.test("csv: a row may be a whole operation", async () => {
  const { history } = await readText(
    "client,f,value,start,end\n0,write,1,10,20\n1,read,1,15,40\n",
  );
  assert.deepEqual(summarizeEvents(history), [
    "0 invoke write 1",
    "1 invoke read null",
    "0 ok write 1",
    "1 ok read 1",
  ]);
});

Deno.test("csv: values may be Python literals", async () => {
  const values = {
    "['a', None]": '["a",null]',
    "('x', (1, 2))": '["x",[1,2]]',
    "(5,)": "[5]",
    "{1, 2}": "[1,2]",
    "set()": "[]",
    "{'a': 1, 'b': {}}": '{"a":1,"b":{}}',
    "['it\\'s \"so\"']": '["it\'s \\"so\\""]',
    "True": "true",
    "it's": '"it\'s"',
    "(so)": '"(so)"',
  };
  for (const [python, json] of Object.entries(values)) {
    const row = `0;invoke;x;"${python.replaceAll('"', '""')}"\n`;
    const { history } = await readText(`process;type;f;value\n${row}`);
    assert.deepEqual(summarizeEvents(history), [`0 invoke x ${json}`]);
  }
});

Deno.test("csv: times may have a decimal comma if the delimiter is not a comma", async () => {
  const { history } = await readText(
    "process;type;f;value;time\n0;invoke;write;1,5;0,5\n0;ok;write;1,5;2,0\n",
  );
  assert.equal(history[1].time - history[0].time, 1.5e9);
  assert.equal(history[0].value, "1,5");
});

Deno.test("csv: an error gives the line and a remedy", async (t) => {
  const malformed = [
    ["2,invoke,cas,[1,2],5000\n", 7],
    ['2,invoke,cas,"[1,2",5000\n', 7],
    ['2,invoke,cas,"1"2,5000\n', 7],
    ["2,invoke,cas\n3,invoke,cas", 8],
    [`2,invoke,cas,${"[".repeat(600)}${"]".repeat(600)},1\n`, 7],
  ] as const;
  for (const [row, line] of malformed) {
    await wording.rejects(t, readText(table + row), refusalAt(line));
  }
});

Deno.test("csv: any JSON value in a cell is read unchanged", async () => {
  const quote = (text: string) => `"${text.replaceAll('"', '""')}"`;
  await fc.assert(
    fc.property(
      fc.array(fc.json().map((json) => `[${json}]`), { minLength: 1 }),
      fc.constantFrom(",", ";", "\t"),
      fc.integer({ min: 1, max: 99 }),
      async (values, delimiter, size) => {
        const lines = values.map((value, process) =>
          `{"type":"invoke","process":${process},"f":"x","value":${value}}`
        );
        const rows = values.map((value, process) =>
          [process, "invoke", "x", quote(value)].join(delimiter)
        );
        const text = [
          "process,type,f,value".replaceAll(",", delimiter),
          ...rows,
        ];
        assert.deepEqual(
          (await readText(text.join("\n"), size)).history,
          (await readText(lines.join("\n"))).history,
        );
      },
    ),
    { numRuns: tries(200) },
  );
});

Deno.test("csv: a time of day without a date is rejected with an explanation", async (t) => {
  const rows = "client,f,value,start,end\n0,write,1,10:00:00,10:00:01\n";
  await wording.rejects(t, readText(rows), refusalAt(2));
});

/** Returns the key and the value of a table's only write. */
async function writtenIn(row: string, header = "process,type,f,key,value") {
  const { history: [event] } = await readText(`${header}\n${row}\n`);
  return [Reflect.get(event, "key"), event.value];
}

Deno.test("csv: spaces belong to a text, unless they align the table", async () => {
  for (
    const [cells, expected] of [
      ['"a "," b"""', ["a ", ' b"']],
      ["a , b", ["a ", " b"]],
      ['"1 "," "', ["1 ", " "]],
      ['a," 1 "', ["a", 1]],
      [" a, 1", ["a", 1]],
      ["a, ", ["a", null]],
    ] as const
  ) assert.deepEqual(await writtenIn(`0,invoke,write,${cells}`), expected);
  assert.deepEqual(await writtenIn('0, invoke, write, a," b"'), ["a", " b"]);
  assert.deepEqual(
    await writtenIn("0,invoke,write,a  ,b", "process,type,f  ,key,value"),
    ["a", "b"],
  );
});

// cspell:ignore frozenset dtype
Deno.test("csv: the cells that pandas writes are read", async () => {
  const valueOf = (cell: string) => writtenIn(`0,invoke,write,k,"${cell}"`);
  for (
    const [cell, expected] of [
      ["{0: 10, None: 1, (1, 2): 3}", { 0: 10, null: 1, "[1,2]": 3 }],
      ["[np.int64(1), np.float64(2.5), np.str_('a')]", [1, 2.5, "a"]],
      ["[np.True_, np.float64(nan), <NA>, NaT]", [true, null, null, null]],
      ["[[ 1 20]\n [ 3  4]]", [[1, 20], [3, 4]]],
      ["['a' 'b']", ["a", "b"]],
      ["[array([1, 2], dtype=int32)]", [[1, 2]]],
      ["[{8, 1}, frozenset({'b', 'a'}), set()]", [[1, 8], ["a", "b"], []]],
      ["[b'x', inf, UUID('1-2'), '\\U000e0001']", [
        "b'x'",
        "inf",
        "1-2",
        "\u{e0001}",
      ]],
    ] as const
  ) assert.deepEqual(await valueOf(cell), ["k", expected], cell);
  assert.deepEqual(await valueOf("[1. 2.5]"), await valueOf("[1.0, 2.5]"));
  for (
    const cell of [
      "[1 2 ... 9]",
      "[1, 2 3]",
      "[1 2, 3]",
      "{1: 2, 1: 3}",
      "{{1: 2}: 3}",
      "[open('x')]",
    ]
  ) await assert.rejects(valueOf(cell), { name: "HistoryError" }, cell);
});
