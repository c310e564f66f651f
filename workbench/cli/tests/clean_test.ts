import assert from "node:assert/strict";
import { clean, parseCleanOptions } from "../commands/clean.ts";
import { lockRun } from "@glomers/store";
import { assertMentions, assertSnapshot, needs } from "@glomers/test-support";
import { rejections } from "@glomers/test-support/system";

/** A process ID that is not in use. */
const UNUSED_PID = 2 ** 30;

const run = (day: number, pid = UNUSED_PID) =>
  `2026-07-0${day}T120000.000Z-${pid}`;

/**
 * Runs a test on a temporary store. Its `remaining` function lists the store's
 * contents.
 */
async function withStore(
  files: readonly string[],
  links: Readonly<Record<string, string>>,
  test: (store: string, remaining: () => string[]) => void,
): Promise<void> {
  const store = await Deno.makeTempDir();
  try {
    for (const file of files) {
      await Deno.mkdir(`${store}/${file}`, { recursive: true });
      await Deno.writeTextFile(`${store}/${file}/results.json`, "{}");
    }
    for (const [link, path] of Object.entries(links)) {
      await Deno.symlink(path.replace("STORE", store), `${store}/${link}`);
    }
    const walk = (path: string): string[] =>
      [...Deno.readDirSync(path)].flatMap(({ name, isDirectory }) =>
        isDirectory ? walk(`${path}/${name}`) : [`${path}/${name}`]
      );
    test(
      store,
      () =>
        walk(store).map((path) =>
          path.slice(store.length + 1).replace("/results.json", "")
        ).sort(),
    );
  } finally {
    await Deno.remove(store, { recursive: true });
  }
}

Deno.test(
  "clean: the newest runs are kept, regardless of workload",
  needs("unix"),
  () =>
    withStore(
      [1, 3, 5].map((day) => `echo/${run(day)}`)
        .concat([2, 4].map((day) => `kafka/${run(day)}`)),
      { latest: `STORE/echo/${run(5)}` },
      (store, remaining) => {
        assertMentions(clean(2, store), 3, 2);
        assert.deepEqual(remaining(), [
          `echo/${run(5)}`,
          `kafka/${run(4)}`,
          "latest",
        ]);
        assert.equal(
          Deno.readLinkSync(`${store}/latest`),
          `${store}/echo/${run(5)}`,
        );
        assertMentions(clean(0, store), 2, 0);
        assert.deepEqual([...Deno.readDirSync(store)], []);
      },
    ),
);

Deno.test(
  "clean: latest points to the newest run that is left",
  needs("unix"),
  () =>
    withStore(
      [`echo/${run(1)}`, `kafka/${run(2)}`],
      { latest: `STORE/echo/${run(1)}` },
      (store) => {
        clean(1, store);
        assert.equal(
          Deno.readLinkSync(`${store}/latest`),
          `kafka/${run(2)}`,
        );
      },
    ),
);

Deno.test(
  "clean: a run in progress is recognized by its lock, not by its process ID",
  needs("unix"),
  () =>
    withStore(
      [`echo/${run(1)}`, `echo/${run(2, Deno.pid)}`],
      {},
      (store, remaining) => {
        using _hold = lockRun(`${store}/echo/${run(1)}`);
        assertSnapshot(
          import.meta.url,
          "cli_clean/in_progress",
          clean(0, store),
        );
        assert.deepEqual(remaining(), [`echo/${run(1)}`]);
      },
    ),
);

Deno.test(
  "clean: entries that are not runs are kept and listed",
  needs("unix"),
  async () => {
    const elsewhere = await Deno.makeTempDir();
    await Deno.writeTextFile(`${elsewhere}/precious`, "");
    await withStore(
      ["mine/2026-07-01T120000.000Z-1", "echo/notes", `echo/${run(1)}`],
      { "kafka": elsewhere, [`echo/${run(2)}`]: elsewhere },
      (store, remaining) => {
        const text = clean(0, store);
        assert.deepEqual(remaining(), [
          `echo/${run(2)}`,
          "echo/notes",
          "kafka",
          "mine/2026-07-01T120000.000Z-1",
        ]);
        for (const name of ["mine", "echo/notes", `echo/${run(2)}`, "kafka"]) {
          assert.match(text, new RegExp(`${name}$`, "m"));
        }
        assert.ok(Deno.statSync(`${elsewhere}/precious`).isFile);
      },
    );
    await Deno.remove(elsewhere, { recursive: true });
  },
);

Deno.test("clean: a missing store is not an error", () => {
  assertSnapshot(
    import.meta.url,
    "cli_clean/no_store",
    clean(10, "/no/such/store"),
  );
});

Deno.test("clean: --keep is a number of runs, ten by default", async () => {
  assert.deepEqual(parseCleanOptions([]), { keep: 10 });
  assert.deepEqual(parseCleanOptions(["--keep", "0"]), { keep: 0 });
  assert.deepEqual(parseCleanOptions(["--keep=3"]), { keep: 3 });
  const lines = ["--keep", "--keep -1", "--keep all", "store", "--keep 1 echo"];
  assertSnapshot(
    import.meta.url,
    "cli_clean/errors",
    await rejections(lines, parseCleanOptions),
  );
});

Deno.test(
  "clean: every link leads to a remaining run or is deleted",
  needs("unix"),
  () =>
    withStore(
      [`echo/${run(1)}`, `kafka/${run(2)}`],
      {
        "current": `echo/${run(1)}`,
        "echo/latest": run(1),
        "kafka/latest": run(3),
      },
      (store, remaining) => {
        clean(1, store);
        assert.deepEqual(remaining(), [
          "current",
          `kafka/${run(2)}`,
          "kafka/latest",
        ]);
        assert.equal(Deno.readLinkSync(`${store}/current`), `kafka/${run(2)}`);
        assert.equal(Deno.readLinkSync(`${store}/kafka/latest`), run(2));
        clean(0, store);
        assert.deepEqual([...Deno.readDirSync(store)], []);
      },
    ),
);
