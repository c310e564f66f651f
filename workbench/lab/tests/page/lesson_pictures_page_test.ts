/** Tests that the pictures of the lessons' runs are true. */
import assert from "node:assert/strict";
import {
  RECORD_CANVAS_TEXT,
  seeFinding,
  seek,
  seeVerdict,
  show,
  Site,
  testPage,
  timeNow,
  until,
} from "@glomers/test-support/browser";

testPage(
  "lesson pictures: queues and logs belong to the run that is shown",
  async (t) => {
    await using site = new Site();
    await using shown = await show(
      site.address("#lesson/broadcast/2_until_heard&claim=6"),
      { before: RECORD_CANVAS_TEXT },
    );
    const { page, problems } = shown;

    await t.step("the messages of a retry storm wait in a queue", async () => {
      const queues = async (): Promise<number[]> => {
        const texts = await page.evaluate<{ text: string }[]>(
          'document.querySelector(".round canvas").texts',
        );
        return texts.filter(({ text }) => text.endsWith("queued"))
          .map(({ text }) => parseInt(text.replace(",", "")));
      };
      await seeFinding(page, "overload");
      // The first partition lasts until 5.26 s.
      await seek(page, 0.2);
      await until(
        async () => Math.abs(await timeNow(page) - 3500) < 1500,
        "the playhead is there",
      );
      const time = page.getByRole("slider", { name: "Time" });
      assert.match(
        await time.getAttribute("aria-valuetext") ?? "",
        /node: [1-9]/,
      );
      assert.ok((await queues()).every((length) => length < 5));
      await seek(page, 0.5);
      await until(
        async () => (await queues()).some((length) => length > 100),
        "a queue is long",
      );
    });

    await t.step("a run with fewer nodes replaces the logs", async () => {
      await page.evaluate('location.hash = "lesson/kafka/4_one_log_of_all"');
      await seeVerdict(page, "valid");
      const rows = page.locator(".log-picture").getByRole("rowheader");
      await until(async () => await rows.count() === 5, "five logs are shown");
      await page.getByRole("button", { name: "Duplicate messages" }).click();
      await until(async () => await rows.count() === 3, "three logs are shown");
      await seek(page, 0.5);
    });
    assert.deepEqual(problems, []);
  },
);
