/**
 * Where in the lab one is, as its addresses say it.
 *
 * @module
 */
import { type Claim, type Lesson, type Step } from "../../lessons/lesson.ts";
import { lessons } from "../../lessons/lessons.ts";
import {
  challenges,
  runArguments,
} from "../../workbench/workloads/challenges.ts";
import { type Catalog } from "./catalog.ts";
import { momentTold } from "./lesson_text.ts";
import {
  addressOf,
  isSamePlan,
  ofClaim,
  type Plan,
  planIn,
  planOf,
  type View,
} from "./plan.ts";

/** A screen; most are about a plan. */
export type Place =
  | { readonly screen: "start" | "lessons" }
  | { readonly screen: "plan"; readonly plan: Plan };

/** A step of a lesson, by its address: `broadcast/1_tell_all`. */
export interface Found {
  readonly lesson: Lesson;
  readonly step: Step;
  /** From 0. */
  readonly at: number;
}

/** @param address without a step it is the lesson's first */
export function findStep(address: string): Found | undefined {
  const [id, name] = address.split("/");
  const lesson = lessons.find((it) => it.id === id);
  const at = lesson?.steps.findIndex((it) =>
    name === undefined || it.id === name
  );
  if (lesson === undefined || at === undefined || at < 0) return undefined;
  return { lesson, at, step: lesson.steps[at] };
}

export const addressOfStep = ({ id }: Lesson, step: Step): string =>
  `${id}/${step.id}`;

/** Where one begins who has no plan yet: what each view shows best. */
const first: Readonly<Record<"play" | "hunt", string>> = {
  play: "-w broadcast --program lessons/broadcast/2_until_heard.ts " +
    "--node-count 5 --rate 10 --time-limit 10 --latency 20 " +
    "--nemesis partition --nemesis-interval 3 --seed lesson/1",
  hunt: "-w broadcast --program lessons/broadcast/1_tell_all.ts " +
    "--node-count 5 --rate 10 --time-limit 10 --latency 20 " +
    "--p-loss 0.0003 --seed luck",
};

/** What a view shows to whoever comes without a plan. */
export const firstPlan = (view: View): Plan => ({
  ...planOf(first[view === "hunt" ? view : "play"].split(" ")),
  view,
});

const views: Readonly<Record<string, View>> = {
  program: "play",
  hunt: "hunt",
  compare: "compare",
};

/**
 * The place of an address.
 *
 * @param before what one was about until now, if anything
 * @throws {Error} it was cut off or changed, or there is no such lesson
 */
export async function placeIn(hash: string, before?: Plan): Promise<Place> {
  const name = hash.slice(1);
  if (name === "lesson" || name === "lessons") return { screen: "lessons" };
  const view = Object.hasOwn(views, name) ? views[name] : undefined;
  if (view !== undefined) {
    const plan = before === undefined
      ? firstPlan(view)
      : { ...before, view, lesson: undefined };
    return { screen: "plan", plan };
  }
  const [, address, claim = "1"] =
    /^lesson\/([^&]+)(?:&claim=(\d+))?$/.exec(name) ?? [];
  if (address !== undefined) {
    const found = findStep(address);
    const shown = found?.step.claims[Number(claim) - 1];
    if (found === undefined || shown === undefined) {
      throw new Error(`there is no lesson ${name.slice("lesson/".length)}`);
    }
    return { screen: "plan", plan: planOfClaim(found, shown) };
  }
  const plan = await planIn(hash);
  return plan === undefined ? { screen: "start" } : { screen: "plan", plan };
}

/** What a claim of a lesson's says, to be seen beside its text. */
export const planOfClaim = ({ lesson, step }: Found, claim: Claim): Plan =>
  ofClaim(step, claim, addressOfStep(lesson, step));

/**
 * A lesson's program, to be changed: under the first trial that it fails, so that
 * there is something to mend, unless it fails already.
 */
export function planToMend(
  found: Found,
  plan: Plan,
  hasFailed: boolean,
): Plan {
  const failing = found.step.claims.find((claim) => "fails" in claim);
  const to = hasFailed || failing === undefined
    ? plan
    : { ...planOfClaim(found, failing), edits: plan.edits };
  return { ...to, lesson: undefined };
}

/** So far apart are nodes where fly.io asks for no distance: to be seen. */
const APART = 20;

/** The beginning of a program of the learner's own, and who judges it. */
export function planOfOwn({ own }: Lesson): Plan {
  const challenge = challenges.find(({ id }) => id === own.challenge);
  if (challenge === undefined) throw new TypeError(`no ${own.challenge}`);
  const { run, ...plan } = planOf([
    ...runArguments(challenge, "short"),
    "--program",
    own.program,
    "--seed",
    "mine",
  ]);
  return { ...plan, run: { ...run, latency: run.latency || APART } };
}

/** The claim of its lesson that a plan shows, from 0; -1: another run. */
export function claimShown(plan: Plan): number {
  const found = plan.lesson === undefined ? undefined : findStep(plan.lesson);
  if (found === undefined) return -1;
  return found.step.claims.findIndex((claim) =>
    isSamePlan(planOfClaim(found, claim), plan)
  );
}

/**
 * When a plan's run is as its lesson's text first says, in ms; undefined if the
 * text names no moment of it.
 */
export function momentOfLesson(
  plan: Plan,
  pages: Catalog["pages"],
): number | undefined {
  const claim = claimShown(plan);
  const found = claim < 0 ? undefined : findStep(plan.lesson ?? "");
  return found && momentTold(pages[found.step.text] ?? "", claim);
}

/** The address of a place, as a hash: short where a lesson says it all. */
export async function addressOfPlace(place: Place): Promise<string> {
  if (place.screen !== "plan") {
    return place.screen === "start" ? "#" : "#lesson";
  }
  const { plan } = place;
  const at = plan.view === "play" ? claimShown(plan) : -1;
  if (at < 0) return await addressOf(plan);
  return `#lesson/${plan.lesson}${at > 0 ? `&claim=${at + 1}` : ""}`;
}
