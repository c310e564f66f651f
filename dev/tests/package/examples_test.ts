/**
 * Checks that the library can be published, and that its users' entry points
 * are documented. Every public symbol needs an example, and the examples in doc
 * comments and in the manual must run.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { readManifest } from "../../package/manifest.ts";
import { codeOf } from "@glomers/test-support/system";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "@glomers/test-support";

const root = new URL("../../../", import.meta.url);
const path = (file: string) => fileURLToPath(new URL(file, root));

const entries = ["glomers", "glomers/checkers", "glomers/testing"]
  .map((name) => fileURLToPath(import.meta.resolve(name)));

interface Ran {
  readonly success: boolean;
  readonly stdout: string;
  readonly text: string;
}

async function deno(...args: string[]): Promise<Ran> {
  const { success, ...output } = await new Deno.Command(Deno.execPath(), {
    args,
    cwd: root,
    env: { NO_COLOR: "1" },
  }).output();
  const [stdout, stderr] = [output.stdout, output.stderr]
    .map((bytes) => new TextDecoder().decode(bytes));
  return { success, stdout, text: stdout + stderr };
}

/** The output of `deno doc --json` for a symbol or a method. */
interface Documented {
  readonly name: string;
  readonly kind?: string;
  readonly jsDoc?: {
    readonly tags?: readonly { readonly kind: string; readonly doc?: string }[];
  };
  readonly def?: {
    readonly methods?: readonly Documented[];
    readonly properties?: readonly Documented[];
  };
}

interface Documentation {
  readonly nodes: Record<string, {
    readonly module_doc: { readonly doc?: string };
    readonly symbols: readonly {
      readonly name: string;
      readonly declarations: readonly Omit<Documented, "name">[];
    }[];
  }>;
}

/** Returns the example code of each symbol and method, by name. */
function examplesOf({ nodes }: Documentation): Map<string, string[]> {
  const found = new Map<string, string[]>();
  const add = (
    name: string,
    { jsDoc, def, kind }: Omit<Documented, "name">,
  ) => {
    if (kind === "interface" || kind === "typeAlias") return;
    const tags = jsDoc?.tags ?? [];
    if (tags.some((tag) => tag.kind === "internal")) return;
    const examples = found.getOrInsertComputed(name, () => []);
    for (const { kind, doc = "" } of tags) {
      if (kind === "example") examples.push(...codeIn(doc));
    }
    for (const method of (kind === "class" && def?.methods) || []) {
      const isOwn = method.kind === "method" && !method.name.startsWith("[");
      if (isOwn) add(`${name}.${method.name}`, method);
    }
  };
  for (const [file, { module_doc, symbols }] of Object.entries(nodes)) {
    const code = codeIn(module_doc.doc ?? "");
    if (code.length > 0) found.set(file.slice(root.href.length), code);
    for (const { name, declarations } of symbols) {
      for (const declaration of declarations) add(name, declaration);
    }
  }
  return found;
}

const codeIn = (text: string): string[] =>
  [...text.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code);

async function readDocumentation(): Promise<Documentation> {
  const { stdout, text } = await deno("doc", "--json", ...entries);
  return JSON.parse(stdout || assert.fail(text));
}

let read: Promise<Documentation> | undefined;
const documentation = () => read ??= readDocumentation();

Deno.test("publishing: a dry run succeeds and excludes tests and tools", async () => {
  // `deno task typecheck` checks the types, and `.ci/release` the other
  // packages.
  const { success, text } = await deno(
    "publish",
    "--config=lib/deno.json",
    "--dry-run",
    "--allow-dirty",
    `--set-version=${readManifest().version}`,
    "--no-check",
  );
  assert.ok(success, text);
  const files = [...text.matchAll(/^ +(file:\S+) \(/gm)]
    .map(([, file]) => file.slice(root.href.length));
  assert.ok(files.includes("lib/maelstrom.ts"), text);
  assert.deepEqual(files.filter((file) => /^(tests|dev)\//.test(file)), []);
});

Deno.test(
  "examples: every public symbol and every type that it uses is documented",
  needs("slow"),
  async () => {
    const { success, text } = await deno("doc", "--lint", ...entries);
    assert.ok(success, text);
  },
);

Deno.test(
  "examples: every public function, class and method has an example",
  needs("slow"),
  async () => {
    const examples = examplesOf(await documentation());
    const without = [...examples].filter(([, codes]) => codes.length === 0);
    assert.deepEqual(without.map(([name]) => name), []);
    assert.ok(examples.has("Node.rpc") && examples.has("PortableCluster.call"));
  },
);

Deno.test(
  "docs: the pages about the library match its exports",
  needs("slow"),
  async () => {
    const { nodes } = await documentation();
    const known = Object.values(nodes).flatMap(({ symbols }) =>
      symbols.flatMap(({ name, declarations }) => [
        name,
        ...declarations.flatMap(({ def }) =>
          [...def?.methods ?? [], ...def?.properties ?? []]
            .map((member) => `${name}.${member.name}`)
        ),
      ])
    );
    const page = ["docs/library.md", "docs/test_runners.md"]
      .map((name) => Deno.readTextFileSync(path(name))).join("\n");
    const named = [
      ...page.matchAll(/^\| \[?`([\w.]+)`|`((?:node|cluster)\.\w+)`/gm),
    ]
      .map(([, first, other]) => first ?? other)
      .map((name) =>
        name.replace(/^node\./, "Node.").replace(
          /^cluster\./,
          "PortableCluster.",
        )
      );
    assert.ok(named.length > 30, `only ${named}`);
    assert.deepEqual(named.filter((name) => !known.includes(name)), []);
  },
);

Deno.test("examples: a symbol without an example is detected", () => {
  const tag = { kind: "example", doc: "```ts\nf();\n```" };
  const of = (...tags: { kind: string; doc?: string }[]) => ({ tags });
  const examples = examplesOf({
    nodes: {
      [`${root}lib/a.ts`]: {
        module_doc: {},
        symbols: [
          {
            name: "f",
            declarations: [{ kind: "function", jsDoc: of(tag) }, {}],
          },
          {
            name: "C",
            declarations: [{
              kind: "class",
              jsDoc: of(tag),
              def: {
                methods: [
                  { name: "has", kind: "method", jsDoc: of(tag) },
                  { name: "lacks", kind: "method" },
                  {
                    name: "own",
                    kind: "method",
                    jsDoc: of({ kind: "internal" }),
                  },
                ],
              },
            }],
          },
        ],
      },
    },
  });
  const code = ["f();\n"];
  assert.deepEqual(
    [...examples],
    [["f", code], ["C", code], ["C.has", code], ["C.lacks", []]],
  );
});

Deno.test(
  "examples: each example is formatted, compiles and runs",
  needs("slow"),
  async () => {
    const examples = examplesOf(await documentation());
    for (
      const page of [
        "library",
        "test_runners",
        "histories",
        "formats",
        "extending",
      ]
    ) {
      const name = `docs/${page}.md`;
      examples.set(name, codeIn(Deno.readTextFileSync(path(name))));
    }
    const folder = await Deno.makeTempDir();
    try {
      const names: string[] = [];
      const write = (name: string, code: string) =>
        Deno.writeTextFile(`${folder}/${name}`, code);
      for (const [symbol, codes] of examples) {
        for (const code of codes) {
          const name = `${names.length}_${symbol.replaceAll(/\W/g, "_")}.ts`;
          await write(name, code);
          names.push(name);
        }
      }
      const formatted = await deno("fmt", "--check", folder);
      assert.ok(formatted.success, formatted.text);
      // Other examples import these files by name.
      const node = "max_register_node.ts";
      await write(node, codeOf("docs/extending.md", node));
      for (const name of ["watch.ts", "my_store.ts"]) {
        await write(name, codeOf("docs/library.md", name));
      }
      const all = `${folder}/all_test.ts`;
      const imports = names.map((name) =>
        `await import("./${name}").catch((error) =>
        Deno.test("${name}", () => Promise.reject(error)));`
      );
      await Deno.writeTextFile(all, imports.join("\n"));
      const { success, text } = await deno(
        "test",
        "--quiet",
        "--allow-all",
        "--cached-only",
        ...LOCK_FLAGS,
        "--config",
        path("deno.json"),
        all,
      );
      assert.ok(success, text);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);
