/**
 * A step of a lesson, beside the cluster that it speaks of: its times, numbers
 * and trials move that.
 *
 * @module
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { type Claim } from "../../../lessons/lesson.ts";
import { lessons } from "../../../lessons/lessons.ts";
import { type Catalog } from "../../run/catalog.ts";
import { momentOf, partedAtTrials } from "../../run/lesson_text.ts";
import { addressOfStep, type Found } from "../../run/routes.ts";
import { claimOf, type Progress } from "./progress.ts";

interface Props {
  readonly catalog: Catalog;
  readonly found: Found;
  /** Position of the claim that the cluster shows; -1: something else. */
  readonly shown: number;
  readonly progress: Progress;
  /** Opens another step, by its address. */
  readonly open: (address: string) => void;
  /** Shows what a claim says, at a time in ms if there is one. */
  readonly show: (claim: Claim, at?: number) => void;
  /** Shows the program's text, and trouble that it does not stand. */
  readonly read: () => void;
  /** Changes settings: flags without their dashes, and their values. */
  readonly turn: (flags: URLSearchParams) => void;
  /** Begins a program of the learner's own. */
  readonly write: () => void;
}

const top = { address: "", column: 0, page: 0 };
/** How far the last step was read: on a phone the whole page scrolls. */
let left = top;

export function LessonWords(props: Props) {
  const { catalog, found, open, show, read, turn } = props;
  const { lesson, step, at } = found;
  const address = addressOfStep(lesson, step);
  const [before, after] = partedAtTrials(catalog.pages[step.text] ?? "");
  const ref = useRef<HTMLElement>(null);
  // A step is read from its beginning, wherever the one before was left; whoever
  // comes back from its story, settings or program goes on where they were.
  useLayoutEffect(() => {
    const words = ref.current;
    const { column, page } = left.address === address ? left : top;
    words?.scrollTo(0, column);
    scrollTo(0, page);
    return () => {
      left = { address, column: words?.scrollTop ?? 0, page: scrollY };
    };
  }, [address]);
  const follow = (link: string): boolean => {
    const [, query] = /^#set\?(.*)$/.exec(link) ?? [];
    const [, time, n] = /^#(?:at=([\d.]+)&)?claim=(\d+)$/.exec(link) ?? [];
    const claim = step.claims[Number(n) - 1];
    const [, abroad] = /^\.\.\/(\w+\/\d\w*)\.md/.exec(link) ?? [];
    const [, file] = /([\w]+)\.md$/.exec(link) ?? [];
    const other = lesson.steps.find(({ id }) => id === file);
    if (query !== undefined) turn(new URLSearchParams(query));
    else if (claim !== undefined) {
      show(claim, time === undefined ? undefined : momentOf(time));
    } else if (abroad !== undefined) open(abroad);
    else if (other !== undefined) open(addressOfStep(lesson, other));
    else if (/^(\.\.\/)+\w+\.ts$/.test(link)) read();
    else return false;
    return true;
  };
  return (
    <article ref={ref} class="told lesson" aria-label={step.title}>
      <div class="first">
        <div class="where">
          <a href="#lesson">Lesson {lesson.challenge}, {lesson.title}</a>
          <Steps {...props} />
        </div>
        <h1>{step.title}</h1>
      </div>
      <div class="rest">
        <Text html={before} follow={follow} />
        <Trials {...props} address={address} />
        <Text html={after} follow={follow} />
      </div>
      <p class="on rest">
        <Next {...props} address={address} key={at} />
        <button type="button" class="do second" onClick={read}>
          Read and change the program
        </button>
      </p>
    </article>
  );
}

function Steps({ found: { lesson, step }, progress }: Props) {
  return (
    <nav class="steps" aria-label="Steps">
      {lesson.steps.map((it, i) => {
        const address = addressOfStep(lesson, it);
        const isDone = progress.has(address);
        return (
          <a
            key={it.id}
            href={`#lesson/${address}`}
            class={isDone ? "done" : undefined}
            title={it.title}
            aria-label={`${i + 1}: ${it.title}${isDone ? ", done" : ""}`}
            aria-current={it === step ? "step" : undefined}
          >
            {i + 1}
          </a>
        );
      })}
    </nav>
  );
}

/** What can be tried: what comes of it is told once it was. */
function Trials({ found: { step }, shown, progress, show, address }: Props & {
  readonly address: string;
}) {
  const isNew = step.claims.map((_, i) =>
    i !== shown && !progress.has(claimOf(address, i))
  );
  return (
    <section class="trials" aria-label="Try it">
      <h2>
        Try it {isNew.includes(true) && (
          <small data-guess="others">
            Guess first: will the others hold?
          </small>
        )}
      </h2>
      <ul>
        {step.claims.map((claim, i) => {
          const isTried = progress.has(claimOf(address, i));
          const fails = "fails" in claim;
          return (
            <li key={claim.title}>
              <button
                type="button"
                aria-pressed={i === shown}
                onClick={() => show(claim)}
              >
                <span>{claim.trial}</span>
                {isTried && (
                  <em class={fails ? "bad" : "good"}>
                    {fails ? "fails" : "holds"}
                  </em>
                )}
                {isTried && i === shown && <small>{claim.title}</small>}
              </button>
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function Next(
  { found: { lesson, at }, progress, open, write, address }: Props & {
    readonly address: string;
  },
) {
  const next = lesson.steps[at + 1];
  return (
    <button
      type="button"
      class="do"
      onClick={() => {
        progress.add(address);
        if (next === undefined) write();
        else open(addressOfStep(lesson, next));
      }}
    >
      {next === undefined ? "Now write your own" : `Next: ${next.title}`}
    </button>
  );
}

/** The project's own HTML, whose links are followed here if they can be. */
function Text({ html, follow }: {
  readonly html: string;
  readonly follow: (link: string) => boolean;
}) {
  return (
    <div
      class="text"
      // deno-lint-ignore react-no-danger -- made from the lesson's own page
      dangerouslySetInnerHTML={{ __html: html }}
      onClick={(event) => {
        const { target } = event;
        if (!(target instanceof Element)) return;
        const link = target.closest("a")?.getAttribute("href");
        if (link !== null && link !== undefined && follow(link)) {
          event.preventDefault();
        }
      }}
    />
  );
}

/** All lessons, and how far one has come in each. */
export function Contents({ progress }: { readonly progress: Progress }) {
  return (
    <main class="contents">
      <h1>Lessons</h1>
      <p class="lead">
        From a naive program to a good one, a step at a time: each runs here,
        and shows where it fails.
      </p>
      {lessons.map((lesson) => {
        const { id, challenge, title, about, steps, givesUp } = lesson;
        const addresses = steps.map((step) => addressOfStep(lesson, step));
        const done = addresses.filter((it) => progress.has(it)).length;
        return (
          <section key={id} aria-label={title}>
            <h2>
              {challenge}. {title}{" "}
              {done > 0 && <small>{done} of {steps.length} done</small>}
            </h2>
            <p>{about}</p>
            <ol>
              {steps.map((step, i) => (
                <li key={step.id}>
                  <a
                    href={`#lesson/${addresses[i]}`}
                    class={progress.has(addresses[i]) ? "done" : undefined}
                  >
                    {step.title}
                  </a>
                </li>
              ))}
            </ol>
            <p class="small soft">What is given up: {givesUp}</p>
          </section>
        );
      })}
    </main>
  );
}
