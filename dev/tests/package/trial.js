/**
 * Exercises the checkers library in Deno, Node.js and a browser. The file is
 * plain JavaScript so that all three can load it unchanged.
 */

/** A custom model of a register that is initially empty. */
const register = {
  name: "register",
  init: null,
  step(state, { f, input, output }) {
    if (f === "write") return input;
    return output === undefined || output === state ? state : undefined;
  },
};

const checks = [
  ...["lists.jsonl", "lists.edn", "stale_lists.jsonl", "stale_lists.edn"]
    .map((name) => [name, "list-append", {}]),
  ...["lists.edn", "stale_lists.edn"].flatMap((name) =>
    ["read-committed", "causal-cerone", "snapshot-isolation", "serializable"]
      .map((model) => [name, "list-append", { consistencyModels: [model] }])
  ),
  ...["registers.jsonl", "skewed_registers.jsonl"].flatMap((name) =>
    [
      "read-committed",
      "read-atomic",
      "causal-cerone",
      "snapshot-isolation",
      "serializable",
      "strict-serializable",
    ].map((model) => [name, "rw-register", { consistencyModels: [model] }])
  ),
  ["register.jsonl", register],
  ["register.edn", register],
  ["stale_register.jsonl", register],
  ["large.jsonl", "set-full"],
];

/** Describes the numbers that an older engine cannot serialize exactly. */
function describeExactNumber(_key, value) {
  if (typeof value === "bigint") return `${value} as bigint`;
  return value?.rawJSON === undefined ? value : `${value.rawJSON} as float`;
}

/**
 * Runs every check and reads every format.
 *
 * @param library the exports of the checkers package
 * @param open returns the bytes of a file
 * @returns one line of JSON for each check and each format
 */
export async function trial({ check, formats, models, readHistory }, open) {
  const written = (value) => JSON.stringify(value, describeExactNumber);
  const lines = [];
  for (const [name, model, options] of checks) {
    const read = await readHistory(await open(name));
    lines.push(written([name, options, check(read, model, options)]));
  }
  for (const { name, example } of formats) {
    const read = await readHistory(new Blob([example]).stream());
    lines.push(written([name, read]));
    for (const model of models) {
      try {
        lines.push(written([model.name, check(read, model.name)]));
      } catch (error) {
        lines.push(written([model.name, error.name, error.message]));
      }
    }
  }
  return lines;
}
