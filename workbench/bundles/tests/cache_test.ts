/** Checks that the cache never returns an outdated or damaged bundle. */
import assert from "node:assert/strict";
import { MIN_AGE, type Recipe, runDeno } from "../build.ts";
import { cachedBundle, OLD_BUILDS } from "../cache.ts";
import { findBundle, type Manifest } from "../manifest.ts";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

/** A small project with a cache. */
class Project implements Disposable {
  readonly #folder = folderWith({
    "deno.json": '{ "imports": { "value": "./lib/index.ts" } }',
    "page/main.ts": 'import { value } from "value"; console.log(value);',
    "lib/index.ts": 'export * from "./one.ts";',
    "lib/one.ts": "export const value = 111;",
    "lib/two.ts": "export const value = 222;",
  });
  readonly root = `${this.#folder.path}/`;
  readonly cache = `${this.root}cache`;
  readonly recipe: Recipe = {
    name: "page",
    entry: `${this.root}page/main.ts`,
    root: this.root,
    settings: [],
    configure: () => [],
    write: (folder) => {
      const script = `${folder}/page.js`;
      runDeno(["bundle", `--output=${script}`, this.recipe.entry], this.recipe);
      return script;
    },
  };

  write(name: string, text: string): void {
    Deno.writeTextFileSync(this.root + name, text);
  }

  /** Returns the path of the bundle, and builds the bundle if necessary. */
  script(folders: readonly string[] = [this.cache]): string {
    const manifest = cachedBundle(this.recipe, folders);
    assert.ok(manifest?.script, manifest?.failure);
    return manifest.script;
  }

  editManifest(fields: Partial<Manifest>): void {
    const text = Deno.readTextFileSync(`${this.cache}/page.json`);
    const manifest = { ...JSON.parse(text), ...fields };
    this.write("cache/page.json", JSON.stringify(manifest));
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
  }
}

type Change = (project: Project, script: string) => void;

/** Changes to the sources, after which the bundle must print 222. */
const edits: Readonly<Record<string, Change>> = {
  "an edit that keeps the size and the time": (project) => {
    const { mtime } = Deno.statSync(`${project.root}lib/one.ts`);
    project.write("lib/one.ts", "export const value = 222;");
    Deno.utimeSync(`${project.root}lib/one.ts`, 0, mtime ?? 0);
  },
  "an edit of a module that only re-exports": (project) =>
    project.write("lib/index.ts", 'export * from "./two.ts";'),
  "an edit of deno.json": (project) =>
    project.write("deno.json", '{ "imports": { "value": "./lib/two.ts" } }'),
};

/** Changes to the cache, after which the bundle must still print 111. */
const damages: Readonly<Record<string, Change>> = {
  "a truncated bundle": (_, script) => Deno.truncateSync(script),
  "a deleted bundle": (_, script) => Deno.removeSync(script),
  "a truncated manifest": (project) => project.write("cache/page.json", "{"),
  "a manifest without inputs": (project) =>
    project.editManifest({ inputs: {} }),
  "a manifest without outputs": (project) =>
    project.editManifest({ outputs: {} }),
  "an upgrade of Deno": (project) => project.editManifest({ deno: "2.1.4" }),
};

Deno.test(
  "the cache returns only current bundles",
  needs("slow"),
  async (test) => {
    using stack = new DisposableStack();
    const changes = Object.entries({ ...edits, ...damages }).map((
      [name, change],
    ) => ({ name, change, project: stack.use(new Project()) }));
    const [steady, broken] = [1, 2].map(() => stack.use(new Project()));
    broken.write("lib/one.ts", "export const = ;");
    await new Promise((resolve) => setTimeout(resolve, MIN_AGE + 50));

    for (const { name, change, project } of changes) {
      await test.step(`the bundle is rebuilt after ${name}`, () => {
        const before = project.script();
        assert.equal(project.script(), before);
        change(project, before);
        const after = project.script();
        assert.notEqual(after, before);
        assert.match(
          Deno.readTextFileSync(after),
          name in edits ? /222/ : /111/,
        );
      });
    }

    await test.step("files that the bundler does not read have no effect", () => {
      const before = steady.script();
      steady.write("lib/two.ts", "");
      Deno.symlinkSync("missing", `${steady.root}lib/dangling.ts`);
      assert.equal(steady.script(), before);
    });

    await test.step("the first writable folder is used", () => {
      const folders = ["/dev/null/cache", `${steady.root}other`];
      assert.ok(steady.script(folders).startsWith(folders[1]));
      assert.equal(cachedBundle(steady.recipe, [folders[0]]), undefined);
    });

    await test.step("a copy does not use the bundle of the original", () => {
      assert.equal(findBundle(broken.recipe, [steady.cache]), undefined);
    });

    await test.step("a failure is remembered only for the retry delay", () => {
      const recipe = { ...broken.recipe, retryDelay: 3_600_000 };
      assert.ok(cachedBundle(recipe, [broken.cache])?.failure);
      assert.ok(findBundle(recipe, [broken.cache])?.failure);
      assert.equal(findBundle(broken.recipe, [broken.cache]), undefined);
      broken.editManifest({ time: Date.now() - recipe.retryDelay });
      assert.equal(findBundle(recipe, [broken.cache]), undefined);
    });

    await test.step("a failure to write is not remembered", () => {
      const folder = `${steady.root}full`;
      const recipe: Recipe = {
        ...steady.recipe,
        retryDelay: 3_600_000,
        configure() {
          throw new Error("File too large (os error 27)");
        },
      };
      assert.equal(cachedBundle(recipe, [folder]), undefined);
      assert.deepEqual(
        Array.from(Deno.readDirSync(folder), ({ name }) => name),
        ["page.json.lock"],
      );
    });

    await test.step("a bundle is not reused if a source changed during its build", () => {
      const folders = [`${steady.root}raced`];
      const manifest = cachedBundle({
        ...steady.recipe,
        write(folder, flags) {
          const script = steady.recipe.write(folder, flags);
          steady.write("lib/one.ts", "export const value = 222;");
          return script;
        },
      }, folders);
      assert.ok(manifest?.script);
      assert.equal(findBundle(steady.recipe, folders), undefined);
    });
  },
);

Deno.test("the cache deletes old builds", () => {
  using project = new Project();
  for (let i = 0; i < OLD_BUILDS + 2; i++) {
    Deno.mkdirSync(`${project.cache}/page-${i}`, { recursive: true });
  }
  project.script();
  const builds = [...Deno.readDirSync(project.cache)]
    .filter(({ isDirectory }) => isDirectory);
  assert.equal(builds.length, OLD_BUILDS + 1);
});

Deno.test("an optional bundle does not wait for another build", () => {
  using project = new Project();
  Deno.mkdirSync(project.cache);
  using lock = Deno.createSync(`${project.cache}/page.json.lock`);
  lock.lockSync(true);
  const recipe = { ...project.recipe, isOptional: true };
  assert.equal(cachedBundle(recipe, [project.cache]), undefined);
});
