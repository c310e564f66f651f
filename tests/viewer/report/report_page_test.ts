/** Reports as a person sees them: opened in headless Chromium. */
import assert from "node:assert/strict";
import { type Locator, type Page } from "playwright-core";
import broadcast from "../../../broadcast.ts";
import counter from "../../../counter.ts";
import echo from "../../../echo.ts";
import kafka from "../../../kafka.ts";
import {
  json,
  message,
  type Node,
  type Program,
} from "../../../lib/maelstrom.ts";
import txn from "../../../txn.ts";
import uniqueIds from "../../../unique_ids.ts";
import * as txnNodes from "../../broken/txn_nodes.ts";
import forgetful from "../../nodes/forgetful.ts";
import { proxy } from "../../support/lin_kv_proxy.ts";
import { paleWords } from "../../support/browser/contrast.ts";
import { seeReport, show, testPage } from "../../support/browser/pages.ts";
import { keep } from "../../support/browser/reports.ts";
import { triedOf } from "../../support/tries.ts";

const test = (name: string, perform: () => Promise<void>) =>
  testPage(`report: ${name}`, perform);

const partitions = "-w broadcast --node-count 5 --rate 10 --time-limit 8" +
  " --nemesis partition --nemesis-interval 2";

const chosen = (page: Page) =>
  page.getByRole("complementary", { name: "Selection" });
const diagram = (page: Page) =>
  page.getByRole("img", { name: /space-time diagram/i });
const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const time = (page: Page) => page.getByRole("slider", { name: "Time" });

/** The moment that the cluster is shown at, in ms. */
const timeOf = async (page: Page) =>
  Number(await time(page).getAttribute("aria-valuenow"));

/** What stands on the diagram, to be told from what stood there before. */
const pixels = async (page: Page) =>
  (await diagram(page).screenshot()).toString("base64");

/** Waits until something is as it should be. */
async function until(
  page: Page,
  what: string,
  isSo: () => Promise<boolean>,
): Promise<void> {
  for (let i = 0; i < 100; i++) {
    if (await isSo()) return;
    await page.waitForTimeout(20);
  }
  throw new Error(`${what} does not happen`);
}

/** Asserts that the panel shows the message or operation that a step refers to. */
async function assertSelected(page: Page, step: Locator): Promise<void> {
  const message = await step.getAttribute("data-message");
  const operation = await step.getAttribute("data-operation");
  if (message !== null) {
    await chosen(page).locator(`[data-message="${message}"]`).waitFor();
  } else if (operation !== null) {
    await chosen(page).locator(`[data-events~="${operation}"]`).waitFor();
  }
}

/** Presses a key, and waits until the diagram looks different. */
async function pressAndSee(page: Page, key: string): Promise<void> {
  const before = await pixels(page);
  await page.keyboard.press(key);
  await until(
    page,
    `${key} changing the diagram`,
    async () => await pixels(page) !== before,
  );
}

for (const colorScheme of triedOf(["light", "dark"] as const)) {
  test(`a lost value is a story whose steps move the cluster, and whose words can be read, ${colorScheme}`, async () => {
    using run = await keep(forgetful, partitions);
    assert.equal(run.result.valid, false);
    await using shown = await show(await run.report(), { colorScheme });
    const { page, complaints } = shown;
    assert.equal(await seeReport(page, "broadcast"), false);
    const lost = await page.locator("[data-verdict]").getAttribute("data-lost");
    assert.ok(Number(lost) > 1, `${lost} values were lost`);
    assert.equal(await headline(page).getAttribute("data-finding"), "lost");
    const text = await headline(page).innerText();
    const value = await headline(page).getAttribute("data-subject");
    assert.ok(value, text);
    const lesson = page.locator('[data-lesson="broadcast/2_until_heard"]');
    await lesson.waitFor();
    assert.equal(await lesson.getByRole("link").count(), 0);
    await page.getByRole("img", { name: `Route of ${value}` }).waitFor();

    const times: number[] = [];
    for (const step of await page.locator(".story > li").all()) {
      await step.getByRole("button").click();
      assert.equal(await step.getAttribute("aria-current"), "step");
      await assertSelected(page, step);
      times.push(await timeOf(page));
    }
    assert.ok(times.length > 2);
    assert.ok(times[0] < times[times.length - 1], times.join());

    await page.getByRole("button", { name: /^Route of \d+$/ }).first()
      .click();
    assert.notEqual(await headline(page).innerText(), text);
    await page.getByRole("button", { name: `Route of ${value}`, exact: true })
      .click();
    assert.equal(await headline(page).innerText(), text);
    await page.locator(".exactly summary").click();
    await page.getByRole("button", { name: /^op \d+$/ }).first().click();
    await chosen(page).locator("[data-f=broadcast]").waitFor();

    const lit = (name: RegExp) =>
      page.getByRole("button", { name, pressed: true });
    await page.keyboard.press("Escape");
    await pressAndSee(page, "c");
    await lit(/causes and effects/i).waitFor();
    await pressAndSee(page, "v");
    await lit(new RegExp(`route of ${value}\\b`, "i")).waitFor();
    assert.deepEqual(await paleWords(page), []);
    assert.deepEqual(complaints, []);
  });
}

test("by keyboard alone one plays a run, comes to a node's messages and to what an operation sent, and back", async () => {
  using run = await keep(forgetful, partitions);
  await using shown = await show(await run.report());
  const { page, complaints } = shown;
  await seeReport(page, "broadcast");
  const start = await timeOf(page);
  await page.keyboard.press("Space");
  await until(page, "playing", async () => await timeOf(page) > start);
  await page.keyboard.press("Space");
  const paused = await timeOf(page);
  await page.keyboard.press(",");
  assert.ok(await timeOf(page) <= paused);
  await page.keyboard.press("End");
  await page.keyboard.press("Home");
  assert.equal(await timeOf(page), 0);

  const focused = () =>
    page.evaluate(
      "document.activeElement?.ariaLabel ?? document.activeElement?.textContent",
    );
  const tabTo = async (name: RegExp) => {
    for (let i = 0; !name.test(`${await focused()}`); i++) {
      assert.ok(i < 60, `no ${name} within 60 tabs`);
      await page.keyboard.press("Tab");
    }
  };
  await tabTo(/^show messages of n1$/);
  await page.keyboard.press("Enter");
  assert.equal(await page.getByRole("searchbox").inputValue(), "n1");
  await page.getByRole("searchbox").fill("");
  await page.keyboard.press("Escape");

  await page.locator(".exactly summary").focus();
  await page.keyboard.press("Enter");
  await tabTo(/^op \d+$/);
  await page.keyboard.press("Enter");
  await chosen(page).locator("[data-f]").waitFor();
  await page.keyboard.press("[");
  await chosen(page).getByRole("heading", {
    name: /^broadcast, c\d+ → n\d+$/,
  }).waitFor();
  await page.keyboard.press("]");
  await chosen(page).getByRole("heading", {
    name: /^(value|broadcast_ok), n\d+ → /,
  }).waitFor();
  await page.keyboard.press("Escape");
  for (const key of ["w", "d", "s", "a", "0"]) await pressAndSee(page, key);
  await page.keyboard.press("/");
  await page.keyboard.type("n1");
  assert.equal(await page.getByRole("searchbox").inputValue(), "n1");
  assert.deepEqual(complaints, []);
});

test("on a phone the cluster comes first, then the story, and nothing is wider than the page", async () => {
  using run = await keep(forgetful, partitions);
  const viewport = { width: 390, height: 844 };
  await using shown = await show(await run.report(), { viewport });
  const { page, complaints } = shown;
  await seeReport(page, "broadcast");
  const tops = await Promise.all([
    headline(page),
    page.getByRole("img", { name: /^5 nodes/ }),
    page.getByRole("img", { name: /^Route of/ }),
    time(page),
    page.getByRole("listitem").first(),
  ].map(async (it) => (await it.boundingBox())?.y ?? NaN));
  assert.deepEqual(tops, tops.toSorted((a, b) => a - b));
  assert.ok(tops[3] < viewport.height, "the time is below the fold");
  assert.equal(
    await page.evaluate("document.documentElement.scrollWidth"),
    viewport.width,
  );
  assert.deepEqual(complaints, []);
});

test("ten thousand operations are shown, and one of them is found", async () => {
  using run = await keep(
    echo,
    "-w echo --node-count 3 --rate 1000 --time-limit 11",
  );
  assert.ok(run.result.operations > 10_000, `${run.result.operations}`);
  await using shown = await show(await run.report());
  const { page, complaints } = shown;
  assert.equal(await seeReport(page, "echo"), true);
  for (let i = 0; i < 20; i++) await page.keyboard.press("w");
  await page.getByRole("tab", { name: "Operations" }).click();
  await page.getByRole("tabpanel").getByRole("button", { name: "echo" })
    .first().click();
  await chosen(page).locator("[data-f=echo]").waitFor();
  assert.deepEqual(complaints, []);
});

// --------------------------------------------------------- all workloads

const value = message("value", { value: json });

/** A set that tells once. */
function tellingSet(node: Node): void {
  const all = new Set<unknown>();
  node.on(value, ({ value }): void => {
    all.add(value);
  });
  node.serve("g-set", {
    add({ element }) {
      all.add(element);
      for (const peer of node.peers) node.send(peer, value({ value: element }));
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: [...all] }),
  });
}

/** A sum of each node's own. */
const ownSum = (workload: "g-counter" | "pn-counter"): Program => (node) => {
  let sum = 0;
  node.serve(workload, {
    add({ delta }) {
      sum += delta;
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: sum }),
  });
};

/** Logs of each node's own. */
function ownLogs(node: Node): void {
  const logs = new Map<string, unknown[]>();
  const log = (key: string) => logs.getOrInsertComputed(key, () => []);
  node.serve("kafka", {
    send: ({ key, msg }) => ({
      type: "send_ok",
      offset: log(key).push(msg) - 1,
    }),
    poll: ({ offsets }) => ({
      type: "poll_ok",
      msgs: Object.fromEntries(
        Object.entries(offsets).map(([key, from]) => [
          key,
          log(key).slice(from).map((
            it,
            i,
          ): [number, unknown] => [from + i, it]),
        ]),
      ),
    }),
    commit_offsets: () => ({ type: "commit_offsets_ok" }),
    list_committed_offsets: () => ({
      type: "list_committed_offsets_ok",
      offsets: {},
    }),
  });
}

/** A register whose writes may be overtaken by reads. */
const staleKv = proxy((node) => node.seqKv);

interface Pair {
  readonly flags: string;
  readonly right: Program;
  readonly broken: Program;
}

const sets = "--nemesis partition --nemesis-interval 2";
const transactions = {
  flags: "--consistency-models read-committed --concurrency 4n --rate 20",
  right: txn,
  broken: txnNodes.torn(),
};

const workloads: Readonly<Record<string, Pair>> = {
  "echo": {
    flags: "",
    right: echo,
    broken: (node) =>
      node.serve("echo", { echo: () => ({ type: "echo_ok", echo: "what?" }) }),
  },
  "unique-ids": {
    flags: "",
    right: uniqueIds,
    broken: (node) =>
      node.serve("unique-ids", {
        generate: () => ({ type: "generate_ok", id: 1 }),
      }),
  },
  "broadcast": { flags: sets, right: broadcast, broken: forgetful },
  "g-set": {
    flags: "",
    right: tellingSet,
    broken: (node) =>
      node.serve("g-set", {
        add: () => ({ type: "add_ok" }),
        read: () => ({ type: "read_ok", value: [] }),
      }),
  },
  "g-counter": { flags: sets, right: counter, broken: ownSum("g-counter") },
  "pn-counter": { flags: "", right: counter, broken: ownSum("pn-counter") },
  "kafka": { flags: "--rate 20", right: kafka, broken: ownLogs },
  "lin-kv": {
    flags: "--rate 20 --concurrency 2n",
    right: proxy((node) => node.linKv),
    broken: staleKv,
  },
  "txn-list-append": { ...transactions, right: txnNodes.oneRegister() },
  "txn-rw-register": {
    ...transactions,
    flags: `${transactions.flags}0 --key-count 4`,
  },
};

for (const [workload, { flags, right, broken }] of Object.entries(workloads)) {
  for (
    const [program, word] of triedOf(
      [[broken, "fails"], [right, "holds"]] as const,
    )
  ) {
    test(`${workload}, a run that ${word}: every part of the page is shown`, async () => {
      using run = await keep(
        program,
        `-w ${workload} --node-count 3 --time-limit 6 ${flags}`.trim(),
      );
      assert.equal(run.result.valid, program === right);
      await using shown = await show(await run.report());
      const { page, complaints } = shown;
      assert.equal(await seeReport(page, workload), program === right);
      for (const step of await page.locator(".story > li").all()) {
        await step.getByRole("button").click();
        await assertSelected(page, step);
      }
      for (const tab of await page.getByRole("tab").all()) {
        await tab.click();
        assert.ok((await page.getByRole("tabpanel").innerText()).length > 0);
      }
      assert.deepEqual(complaints, []);
    });
  }
}
