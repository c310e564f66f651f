/** Tests of the page's side of saving work in a project. */
import assert from "node:assert/strict";
import { Backups, type ListedBackend } from "../../../page/storage/backups.ts";
import { ProjectValues } from "../../../page/storage/project_values.ts";
import { type WorkChange, type WorkReply } from "../../../run/project/work.ts";

const KEY = "exercise.echo.typescript";

/** A server with one answer, and the storage of a browser. */
class World {
  folder = "/a";
  answer: string | undefined = "0";
  /** Runs when a change arrives, and may throw. */
  beforeSave = (): void => {};
  /** Runs before the reply to a change, and may throw. */
  afterSave = (): void => {};
  readonly items = new Map<string, string>();

  openTab(): ProjectValues {
    const { items } = this;
    const storage: ListedBackend = {
      length: items.size,
      key: (index) => [...items.keys()][index],
      getItem: (key) => items.get(key) ?? null,
      setItem: (key, value) => void items.set(key, value),
      removeItem: (key) => void items.delete(key),
    };
    return new ProjectValues(
      this.#reply(),
      (change) => Promise.try(() => this.#reply(change)),
      new Backups(() => storage, this.folder),
    );
  }

  #reply(change?: WorkChange): WorkReply {
    if (change) this.beforeSave();
    const isRefused = change && change.replaces !== this.answer;
    if (change && !isRefused) this.answer = change.value;
    if (change) this.afterSave();
    const { folder, answer } = this;
    return { folder, isRefused, values: answer ? { [KEY]: answer } : {} };
  }
}

function fail(): never {
  throw new Error("stopped");
}

async function type(tab: ProjectValues, text: string): Promise<void> {
  tab.set(KEY, text);
  await tab.sync();
}

Deno.test("project values: typing during a save, or after a lost reply, is no conflict", async () => {
  const world = new World();
  const tab = world.openTab();
  world.afterSave = () => tab.set(KEY, "2");
  await type(tab, "1");
  assert.equal(world.answer, "2");
  world.afterSave = fail;
  await type(tab, "3");
  world.afterSave = () => {};
  await type(tab, "4");
  assert.deepEqual([world.answer, tab.hasUnsaved, world.items.size], [
    "4",
    false,
    0,
  ]);
});

Deno.test("project values: a stale tab replaces nothing", async () => {
  const world = new World();
  const [stale, racing] = [world.openTab(), world.openTab()];
  await type(world.openTab(), "1");
  await type(stale, "stale");
  await racing.sync();
  world.beforeSave = () => world.answer = "2";
  await type(racing, "racing");
  await type(racing, "still racing");
  assert.equal(world.answer, "2");
  assert.deepEqual([stale.conflicts, racing.conflicts], [[KEY], [KEY]]);
});

Deno.test("project values: the changes of closed tabs reach only their own project", async () => {
  const world = new World();
  const tabs = [world.openTab(), world.openTab()];
  world.beforeSave = fail;
  await type(tabs[0], "first");
  await type(tabs[1], "second");
  world.beforeSave = () => {};

  world.folder = "/b";
  await tabs[0].sync();
  await world.openTab().sync();
  assert.deepEqual([world.answer, tabs[0].isFailing], ["0", true]);

  world.folder = "/a";
  await world.openTab().sync();
  assert.equal(world.answer, "first");
  const next = world.openTab();
  assert.deepEqual([next.get(KEY), next.conflicts], ["second", [KEY]]);
});
