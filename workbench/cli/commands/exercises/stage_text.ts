/**
 * Formats a stage's task and figures for a terminal.
 *
 * @module
 */
import { counted, fillLines } from "@glomers/common";
import { type Figures, type Request, type Stage } from "@glomers/exercises";
import { libraryCall, messagingCalls } from "@glomers/exercises/service-calls";
import {
  describeSearch,
  describeStrictness,
  seedCount,
} from "@glomers/search/exercises";
import { calledAs } from "@glomers/flags/command";
import { aligned, indent } from "@glomers/terminal";
import { type Project } from "../../project/project.ts";
import { type SelectedStage } from "./select_stage.ts";

/** The maximum length of a line of prose, in characters. */
const WIDTH = 80;

const WITHOUT_LIBRARY = "This project has no node library, so your program " +
  "reads and writes the messages itself, and also replies to `init`. " +
  "README.md describes the format.";

/** A command without the program's name, and a description of its effect. */
export type Suggestion = readonly [command: string, purpose: string];

const figureNames: Readonly<Record<keyof Figures, string>> = {
  msgsPerOp: "messages per operation",
  median: "median latency",
  max: "maximum latency",
};
const figureKeys: readonly (keyof Figures)[] = [
  "msgsPerOp",
  "median",
  "max",
];

/** Breaks a paragraph into lines, each of which starts with `margin`. */
export function wrap(paragraph: string, margin: string = ""): string {
  return fillLines(paragraph.split(/\s+/), WIDTH - margin.length).map((line) =>
    margin + line
  ).join("\n");
}

export const formatTitle = ({ id, title }: Stage): string =>
  `Stage ${id}: ${title}`;

/**
 * Lists commands, each below its purpose. A command has its own line so that it
 * can be pasted into any shell.
 */
export function formatSuggestions(suggestions: readonly Suggestion[]): string {
  return suggestions
    .map(([command, purpose]) => `${purpose}:\n  ${calledAs(command)}`)
    .join("\n");
}

/** Formats a stage's task, requests and pass criterion. */
export function formatTask(
  { exercise, stage }: SelectedStage,
  project?: Project,
): string {
  const sections = [
    formatTitle(stage),
    ...stage.task.map((paragraph) => wrap(paragraph)),
    project?.language.id === "other" && wrap(WITHOUT_LIBRARY),
    formatRequests("Requests that your node receives:", stage.requests),
    formatRequests(
      "Requests that your node can send:",
      stage.services ?? [],
      project,
    ),
    stage.needsMessaging && project?.language.id === "typescript" &&
    formatMessaging(),
    formatCriterion(stage, seedCount(stage, project?.language.isTraced)),
    project?.language.races &&
    wrap("One more run checks for races between your node's threads."),
    project && formatSuggestions([
      [stage.id, `Edit ${project.sourceOf(exercise.id)}, then check it`],
    ]),
  ];
  return sections.filter(Boolean).join("\n\n");
}

/** Lists requests as messages, or as calls of a project's node library. */
function formatRequests(
  heading: string,
  requests: readonly Request[],
  project?: Project,
): string {
  if (requests.length === 0) return "";
  const language = project?.language.id ?? "other";
  const entries = requests.flatMap((request) => {
    const { type, fields } = request;
    const call = language === "other"
      ? undefined
      : libraryCall(request, language);
    const message = fields.length === 0
      ? type
      : `${type} { ${fields.join(", ")} }`;
    return [
      `  ${call?.code ?? message}`,
      wrap((call ?? request).description, "    "),
    ];
  });
  return [heading, ...entries].join("\n");
}

function formatMessaging(): string {
  const entries = messagingCalls.flatMap((
    { code, description },
  ) => [`  ${code}`, wrap(description, "    ")]);
  return ["Messages between nodes:", ...entries].join("\n");
}

function formatCriterion(stage: Stage, seeds: number): string {
  const { benchmark, stricter } = stage;
  const lines = [
    wrap(
      `To pass, your node must behave correctly in ${
        counted(seeds, "simulated run")
      }. ` +
        describeSearch(stage),
    ),
    ...stricter ? [wrap(describeStrictness(stage))] : [],
  ];
  const limits = figureKeys.flatMap((key) => {
    const limit = benchmark.limits?.[key];
    if (limit === undefined) return [];
    return [`  ${figureNames[key]}: below ${formatFigure(key, limit)}`];
  });
  if (limits.length > 0) {
    lines.push("Under the load of the task, it must also meet these limits:");
  }
  return [...lines, ...limits].join("\n");
}

function formatFigure(key: keyof Figures, value: number): string {
  return key === "msgsPerOp"
    ? `${Number(value.toFixed(2))}`
    : `${Math.round(value)} ms`;
}

/** Compares the learner's figures with the limits and with our solution. */
export function formatFigures(
  { benchmark }: Stage,
  figures: Figures,
  exceeded: readonly (keyof Figures)[],
): string {
  const { flags, limits, reference } = benchmark;
  const rows = figureKeys.map((key) => {
    const limit = limits?.[key];
    return [
      figureNames[key],
      formatFigure(key, figures[key]),
      formatFigure(key, reference[key]),
      limit === undefined ? "none" : `< ${formatFigure(key, limit)}`,
      exceeded.includes(key) ? "too high" : "",
    ];
  });
  const head = ["", "your node", "our solution", "limit", ""];
  const table = aligned([head, ...rows], (column) => column === 0);
  const latency = flags.startsWith("-w broadcast ")
    ? "the time until a value appears in every read"
    : "the time until a client receives the reply";
  return [
    `Performance in a separate run without faults (${flags}):`,
    indent(table.join("\n")),
    `Latency is ${latency}.`,
  ].join("\n");
}
