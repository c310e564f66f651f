/** End-to-end tests of reports in headless Chromium. */
import assert from "node:assert/strict";
import { type Locator, type Page } from "playwright-core";
import {
  broadcast,
  counter,
  echo,
  kafka,
  txn,
  uniqueIds,
} from "@glomers/solutions";
import { json, message, type Node, type Program } from "@glomers/maelstrom";
import {
  forgetful,
  oneRegister,
  proxy,
  torn,
} from "@glomers/test-support/nodes";
import {
  findLowContrastText,
  seeReport,
  show,
  simulateAndStore,
  testPage,
} from "@glomers/test-support/browser";
import { needs, triedOf } from "@glomers/test-support";

const test = (name: string, perform: () => Promise<void>) =>
  testPage(`report: ${name}`, perform);

const partitions = "-w broadcast --node-count 5 --rate 10 --time-limit 8" +
  " --nemesis partition --nemesis-interval 2 --nemesis-schedule random";

const selectionPanel = (page: Page) =>
  page.getByRole("complementary", { name: "Selection" });
const diagram = (page: Page) =>
  page.getByRole("img", { name: /space-time diagram/i });
const headline = (page: Page) => page.getByRole("heading", { level: 1 });
const time = (page: Page) => page.getByRole("slider", { name: "Time" });

/** Returns the playhead's time, in ms. */
const timeOf = async (page: Page) =>
  Number(await time(page).getAttribute("aria-valuenow"));

/** Returns a screenshot of the diagram, for detecting changes. */
const pixels = async (page: Page) =>
  (await diagram(page).screenshot()).toString("base64");

/** Waits until a condition is true. */
async function until(
  page: Page,
  what: string,
  condition: () => Promise<boolean>,
): Promise<void> {
  for (let i = 0; i < 100; i++) {
    if (await condition()) return;
    await page.waitForTimeout(20);
  }
  throw new Error(`timed out waiting for ${what}`);
}

/**
 * Asserts that the panel shows the message or operation that a step refers to.
 */
async function assertSelected(page: Page, step: Locator): Promise<void> {
  const message = await step.getAttribute("data-message");
  const operation = await step.getAttribute("data-operation");
  if (message !== null) {
    await selectionPanel(page).locator(`[data-message="${message}"]`).waitFor();
  } else if (operation !== null) {
    await selectionPanel(page).locator(`[data-events~="${operation}"]`)
      .waitFor();
  }
}

/** Presses a key and waits until the diagram changes. */
async function pressAndSee(page: Page, key: string): Promise<void> {
  const before = await pixels(page);
  await page.keyboard.press(key);
  await until(
    page,
    `${key} to change the diagram`,
    async () => await pixels(page) !== before,
  );
}

for (const colorScheme of triedOf(["light", "dark"] as const)) {
  test(`a lost value has a legible timeline whose steps move the playhead (${colorScheme})`, async () => {
    using run = await simulateAndStore(forgetful, partitions);
    assert.equal(run.result.valid, false);
    await using shown = await show(await run.report(), { colorScheme });
    const { page, problems } = shown;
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
    await selectionPanel(page).locator("[data-f=broadcast]").waitFor();

    const pressedButton = (name: RegExp) =>
      page.getByRole("button", { name, pressed: true });
    await page.keyboard.press("Escape");
    await pressAndSee(page, "c");
    await pressedButton(/causes and effects/i).waitFor();
    await pressAndSee(page, "v");
    await pressedButton(new RegExp(`route of ${value}\\b`, "i")).waitFor();
    assert.deepEqual(await findLowContrastText(page), []);
    assert.deepEqual(problems, []);
  });
}

testPage(
  "report: playback, a node's messages and an operation's messages are accessible by keyboard",
  async () => {
    using run = await simulateAndStore(forgetful, partitions);
    await using shown = await show(await run.report());
    const { page, problems } = shown;
    await seeReport(page, "broadcast");
    const start = await timeOf(page);
    await page.keyboard.press("Space");
    await until(page, "playback", async () => await timeOf(page) > start);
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
    await selectionPanel(page).locator("[data-f]").waitFor();
    await page.keyboard.press("[");
    await selectionPanel(page).getByRole("heading", {
      name: /^broadcast, c\d+ → n\d+$/,
    }).waitFor();
    await page.keyboard.press("]");
    await selectionPanel(page).getByRole("heading", {
      name: /^(value|broadcast_ok), n\d+ → /,
    }).waitFor();
    await page.keyboard.press("Escape");
    for (const key of ["w", "d", "s", "a", "0"]) await pressAndSee(page, key);
    await page.keyboard.press("/");
    await page.keyboard.type("n1");
    assert.equal(await page.getByRole("searchbox").inputValue(), "n1");
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);

test("on a phone, the cluster precedes the timeline and nothing overflows the page", async () => {
  using run = await simulateAndStore(forgetful, partitions);
  const viewport = { width: 390, height: 844 };
  await using shown = await show(await run.report(), { viewport });
  const { page, problems } = shown;
  await seeReport(page, "broadcast");
  const tops = await Promise.all([
    headline(page),
    page.getByRole("img", { name: /^5 nodes/ }),
    page.getByRole("img", { name: /^Route of/ }),
    time(page),
    page.getByRole("listitem").first(),
  ].map(async (locator) => (await locator.boundingBox())?.y ?? NaN));
  assert.deepEqual(tops, tops.toSorted((a, b) => a - b));
  assert.ok(tops[3] < viewport.height, "the scrubber is below the fold");
  assert.equal(
    await page.evaluate("document.documentElement.scrollWidth"),
    viewport.width,
  );
  assert.deepEqual(problems, []);
});

testPage(
  "report: an operation can be selected in a run of ten thousand operations",
  async () => {
    using run = await simulateAndStore(
      echo,
      "-w echo --node-count 3 --rate 1000 --time-limit 11",
    );
    assert.ok(run.result.operations > 10_000, `${run.result.operations}`);
    await using shown = await show(await run.report());
    const { page, problems } = shown;
    assert.equal(await seeReport(page, "echo"), true);
    for (let i = 0; i < 20; i++) await page.keyboard.press("w");
    await page.getByRole("tab", { name: "Operations" }).click();
    await page.getByRole("tabpanel").getByRole("button", { name: "echo" })
      .first().click();
    await selectionPanel(page).locator("[data-f=echo]").waitFor();
    assert.deepEqual(problems, []);
  },
  needs("slow"),
);

// --------------------------------------------------------- all workloads

const value = message("value", { value: json });

/** A g-set that sends each element to its peers only once. */
function sendOnceSet(node: Node): void {
  const elements = new Set<unknown>();
  node.on(value, ({ value }): void => {
    elements.add(value);
  });
  node.serve("g-set", {
    add({ element }) {
      elements.add(element);
      for (const peer of node.peers) node.send(peer, value({ value: element }));
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: [...elements] }),
  });
}

/** A counter whose nodes never share their sums. */
const localCounter =
  (workload: "g-counter" | "pn-counter"): Program => (node) => {
    let sum = 0;
    node.serve(workload, {
      add({ delta }) {
        sum += delta;
        return { type: "add_ok" };
      },
      read: () => ({ type: "read_ok", value: sum }),
    });
  };

/** A log service whose nodes never share their logs. */
function localLogs(node: Node): void {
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
            entry,
            i,
          ): [number, unknown] => [from + i, entry]),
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

/** A key-value store whose reads can be stale. */
const staleKv = proxy((node) => node.seqKv);

interface Pair {
  readonly flags: string;
  readonly right: Program;
  readonly broken: Program;
}

const sets =
  "--nemesis partition --nemesis-interval 2 --nemesis-schedule random";
const transactions = {
  flags: "--consistency-models read-committed --concurrency 4n --rate 20",
  right: txn,
  broken: torn(),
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
    right: sendOnceSet,
    broken: (node) =>
      node.serve("g-set", {
        add: () => ({ type: "add_ok" }),
        read: () => ({ type: "read_ok", value: [] }),
      }),
  },
  "g-counter": {
    flags: sets,
    right: counter,
    broken: localCounter("g-counter"),
  },
  "pn-counter": {
    flags: "",
    right: counter,
    broken: localCounter("pn-counter"),
  },
  "kafka": { flags: "--rate 20", right: kafka, broken: localLogs },
  "lin-kv": {
    flags: "--rate 20 --concurrency 2n",
    right: proxy((node) => node.linKv),
    broken: staleKv,
  },
  "txn-list-append": { ...transactions, right: oneRegister() },
  "txn-rw-register": {
    ...transactions,
    flags: `${transactions.flags}0 --key-count 4`,
  },
};

for (
  const [workload, { flags, right, broken }] of triedOf(
    Object.entries(workloads),
  )
) {
  for (
    const [program, word] of triedOf(
      [[broken, "fails"], [right, "passes"]] as const,
    )
  ) {
    test(`${workload}, a run that ${word}: every part of the page is shown`, async () => {
      using run = await simulateAndStore(
        program,
        `-w ${workload} --node-count 3 --time-limit 6 ${flags}`.trim(),
      );
      assert.equal(run.result.valid, program === right);
      await using shown = await show(await run.report());
      const { page, problems } = shown;
      assert.equal(await seeReport(page, workload), program === right);
      for (const step of await page.locator(".story > li").all()) {
        await step.getByRole("button").click();
        await assertSelected(page, step);
      }
      for (const tab of await page.getByRole("tab").all()) {
        await tab.click();
        assert.ok((await page.getByRole("tabpanel").innerText()).length > 0);
      }
      assert.deepEqual(problems, []);
    });
  }
}
