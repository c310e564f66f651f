/** Programs that import packages from their own `node_modules`. */
import assert from "node:assert/strict";
import { assertMentions, needs } from "@glomers/test-support";
import { folderWith, shell } from "@glomers/test-support/system";
import { runWith } from "../../exercises/stage_jobs.ts";
import { SeedPool } from "../../pool/seed_pool.ts";

const ECHO = "-w echo --node-count 2 --time-limit 1";

/** Returns a node that calls `answer` of a CommonJS package through another package. */
const projectWith = (inner: string) =>
  folderWith({
    "package.json": '{"type":"module","dependencies":{"outer":"1.0.0"}}',
    "node_modules/outer/package.json":
      '{"name":"outer","version":"1.0.0","type":"module","exports":"./a.js"}',
    "node_modules/outer/a.js": 'export { answer } from "@scope/inner";',
    "node_modules/@scope/inner/package.json":
      '{"name":"@scope/inner","main":"b.js"}',
    "node_modules/@scope/inner/b.js": inner,
    "node_modules/@scope/inner/data": "own file",
    "node.js": `import { answer } from "outer";
      export default (node) => node.serve("echo", {
        echo: async ({ echo }) => ({ type: "echo_ok", echo, ...await answer() }),
      });`,
  });

const poolFor = (program: string): SeedPool =>
  new SeedPool({ programs: [program], size: 1, timeout: 60 });

Deno.test(
  "packages: they see each run's arguments and variables, and their files",
  needs("slow"),
  async () => {
    using folder = projectWith(`
    const data = require("fs").readFileSync(__dirname + "/data", "utf8");
    const seen = [data, ...process.argv.slice(2), ...Object.entries(process.env)];
    exports.answer = () => ({ echo: seen.join("|") + "|" });`);
    const program = `${folder.path}/node.js`;
    await using pool = poolFor(program);
    for (const value of ["1", "2"]) {
      const run = {
        ...runWith(`${ECHO} --env A=${value}`, program, "a"),
        args: ["--client-timeout=5000"],
      };
      const { explanation } = await pool.run({ run });
      assertMentions(
        explanation.join(),
        `"own file|--client-timeout=5000|A,${value}|"`,
      );
    }
  },
);

Deno.test(
  "packages: they can require JSON, and compile WebAssembly in a handler",
  needs("slow"),
  async () => {
    using folder = projectWith(`
    const { name } = require("./package.json");
    exports.answer = async () => {
      const module = await WebAssembly.compile(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
      await WebAssembly.instantiate(module);
      return name === "@scope/inner" ? {} : { echo: name };
    };`);
    const program = `${folder.path}/node.js`;
    await using pool = poolFor(program);
    const run = runWith(`${ECHO} --availability total`, program, "a");
    const { valid, explanation } = await pool.run({ run });
    assert.equal(valid, true, explanation.join());
  },
);

Deno.test(
  "packages: a refusal names the package and the call",
  needs("slow"),
  async () => {
    const calls = [[
      'require("fs").readFileSync(__dirname + "/../../../secret")',
      /readFileSync/,
    ], ["process.pid", /process\.pid/]] as const;
    for (const [call, name] of calls) {
      using folder = projectWith(`exports.answer = () => void ${call};`);
      const program = `${folder.path}/node.js`;
      await using pool = poolFor(program);
      await assert.rejects(pool.run({ run: runWith(ECHO, program, "a") }), {
        message: new RegExp(`${name.source}.*in the package @scope/inner`),
      });
    }
  },
);

Deno.test(
  "packages: state that changes a valid run is reported",
  needs("slow"),
  async () => {
    for (const step of [0, 1]) {
      using folder = projectWith(
        `let id = 1; exports.answer = () => ({ msg_id: id += ${step} });`,
      );
      const { code, text } = await shell(
        `"$GLOMERS" simulate ${ECHO} --program node.js --seeds 3 --jobs 1`,
        folder.path,
      );
      assert.equal(code, 0, text);
      assert.equal(text.includes("may not replay exactly"), step > 0, text);
    }
  },
);

const PACKAGES = "yjs@13.6.33 @automerge/automerge@3.5.0 debug@4.4.3";

const REAL_NODES = {
  yjs: `// A grow-only set in a Yjs document, which the nodes exchange in full.
import * as Y from "yjs";
import { array, integer, message } from "glomers";

const state = message("state", { bytes: array(integer) });

export default function program(node) {
  const document = new Y.Doc();
  const elements = document.getArray("elements");
  node.serve("g-set", {
    add({ element }) {
      elements.push([element]);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: elements.toArray() }),
  });
  node.on(state, ({ bytes }) => {
    Y.applyUpdate(document, Uint8Array.from(bytes));
  });
  setInterval(() => {
    const bytes = [...Y.encodeStateAsUpdate(document)];
    for (const peer of node.peers) node.send(peer, { type: "state", bytes });
  }, 2000);
}
`,
  automerge:
    `// A grow-only set in an Automerge document, which the nodes exchange in full.
import * as Automerge from "@automerge/automerge";
import { array, integer, message } from "glomers";

const state = message("state", { bytes: array(integer) });

export default function program(node) {
  let document = Automerge.init();
  node.serve("g-set", {
    add({ element }) {
      document = Automerge.change(document, (set) => set[element] = true);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: Object.keys(document).map(Number) }),
  });
  node.on(state, ({ bytes }) => {
    document = Automerge.loadIncremental(document, Uint8Array.from(bytes));
  });
  setInterval(() => {
    const bytes = [...Automerge.save(document)];
    for (const peer of node.peers) node.send(peer, { type: "state", bytes });
  }, 2000);
}
`,
  debug: `// A node that answers correctly only if DEBUG turns its log on.
import createDebug from "debug";

const debug = createDebug("node");

export default function program(node) {
  node.serve("echo", {
    echo({ echo }) {
      debug("echoing %o", echo);
      return { type: "echo_ok", echo: debug.enabled ? echo : "disabled" };
    },
  });
}
`,
};

Deno.test(
  "packages: Yjs, Automerge and debug replay after other seeds",
  needs("node", "slow"),
  async () => {
    using folder = folderWith({ "package.json": '{"type":"module"}' });
    const { code, text } = await shell(
      `npm install --ignore-scripts --no-audit ${PACKAGES}`,
      folder.path,
    );
    assert.equal(code, 0, text);
    for (const [name, source] of Object.entries(REAL_NODES)) {
      const program = `${folder.path}/${name}.js`;
      Deno.writeTextFileSync(program, source);
      const flags = name === "debug"
        ? `${ECHO} --env DEBUG=node`
        : "-w g-set --node-count 3 --time-limit 3";
      await using pool = poolFor(program);
      const hashes = [];
      for (const seed of ["a", "b", "a"]) {
        const verdict = await pool.run({
          run: runWith(flags, program, seed),
          want: "hash",
        });
        assert.equal(verdict.valid, true, verdict.explanation.join());
        hashes.push(verdict.hash);
      }
      assert.notEqual(hashes[0], hashes[1], name);
      assert.equal(hashes[0], hashes[2], name);
    }
  },
);
