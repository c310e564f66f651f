/**
 * Visualizes the logs of the `kafka` workload, showing each message's send and
 * the polls that returned it.
 *
 * @module
 */
import { clientName } from "./requests.ts";
import { useMemo, useState } from "preact/hooks";
import { counted } from "../../checkers/findings/words.ts";
import { ticks } from "../ui/ticks.ts";
import { type KeyLog, type LogRow, logsOf } from "./kafka.ts";
import { duration, moment } from "../ui/scale.ts";
import { type RunDocument } from "../run/document.ts";
import { type Actions, type TabProps } from "../report/actions.ts";
import { Chooser, Pager } from "./parts/chooser.tsx";

export function KafkaPicture({ run, actions }: TabProps) {
  const logs = useMemo(() => logsOf(run), [run]);
  const [at, choose] = useState(() => initialLog(run, logs));
  const log = logs[at];
  if (log === undefined) {
    return <p class="grey">No messages were sent or polled.</p>;
  }
  return (
    <div class="with-chooser">
      <Chooser
        label="Keys"
        choices={logs.map(({ key, wrong }) => ({
          name: key,
          wrong: wrong > 0 ? `${wrong} with problems` : undefined,
        }))}
        at={at}
        choose={choose}
      />
      <Log key={log.key} log={log} run={run} actions={actions} />
    </div>
  );
}

/**
 * Returns the index of the log that the first finding refers to, or 0 if there
 * is no such log.
 */
function initialLog(
  { evidence }: RunDocument,
  logs: readonly KeyLog[],
): number {
  const [first] = evidence.flatMap((item) =>
    item.kind === "operations" ? [`${item.key}`] : []
  );
  return Math.max(0, logs.findIndex(({ key }) => key === first));
}

/** The number of rows per page. */
const ROWS = 40;

function Log({ log, run, actions }: {
  readonly log: KeyLog;
  readonly run: RunDocument;
  readonly actions: Actions;
}) {
  const { key, rows, wrong } = log;
  const first = rows.findIndex(({ wrong }) => wrong.length > 0);
  const lastStart = Math.max(0, rows.length - ROWS);
  const [from, go] = useState(Math.min(lastStart, Math.max(0, first - 5)));
  const shown = rows.slice(from, from + ROWS);
  const span = spanOf(shown, run);
  return (
    <section class="log" aria-label={`The log of key ${key}`}>
      <div class="caption">
        <h2>
          Key {key}: {counted(rows.length, "message")}, {wrong > 0
            ? <span class="wrong">{wrong} with problems</span>
            : "no problems"}
        </h2>
        <Pager
          from={from}
          shown={shown.length}
          all={rows.length}
          what="messages"
          go={go}
        />
        <Legend />
      </div>
      <table>
        <thead>
          <tr>
            <th>offset</th>
            <th>message</th>
            {wrong > 0 && <th>problems</th>}
            <th>sent</th>
            <th>first polled</th>
            <th>committed</th>
            <th class="moments">
              <Axis span={span} />
            </th>
          </tr>
        </thead>
        <tbody>
          {shown.map((row, i) => (
            <Row
              key={i}
              hasWrong={wrong > 0}
              row={row}
              span={span}
              run={run}
              actions={actions}
            />
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Legend() {
  const mark = (kind: string, text: string) => (
    <span>
      <svg width="16" height="12" aria-hidden="true">
        <Mark kind={kind} x="8" end="16" />
      </svg>{" "}
      {text}
    </span>
  );
  return (
    <span class="signs small grey">
      {mark("send", "send (the line ends at the acknowledgment)")}
      {mark("poll", "polled")}
      {mark("commit", "committed by a poll")}
      {mark("reported", "reported as committed")}
    </span>
  );
}

/** A time range, in ms. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * Returns a time range that covers each row's send and first poll, with a
 * margin at the end.
 */
function spanOf(
  rows: readonly LogRow[],
  { operations, duration }: RunDocument,
) {
  const times = rows.flatMap(({ sent, polls }) => {
    const first = polls[0] === undefined ? undefined : operations[polls[0]];
    const send = sent === undefined ? undefined : operations[sent];
    return [send?.start, send?.end, first?.end].filter((time) =>
      time !== undefined
    );
  });
  if (times.length === 0) return { start: 0, end: duration };
  const start = Math.min(...times);
  const end = Math.max(...times, start + 1);
  return { start, end: Math.min(duration, end + (end - start) * 0.1) };
}

function Axis({ span: { start, end } }: { readonly span: Span }) {
  return (
    <svg height="14" role="img" aria-label="time">
      {ticks(start, end, 4).map((time) => (
        <text
          key={time}
          x={`${100 * (time - start) / (end - start)}%`}
          y="11"
          text-anchor="middle"
        >
          {moment(time)}
        </text>
      ))}
    </svg>
  );
}

function Row({ row, span, run, actions, hasWrong }: {
  readonly row: LogRow;
  /** Whether the log has any problems, and therefore a column for them. */
  readonly hasWrong: boolean;
  readonly span: Span;
  readonly run: RunDocument;
  readonly actions: Actions;
}) {
  const { offset, message, sent, polls, commits, wrong, gap } = row;
  const { operations } = run;
  const link = (at: number, text: string) => (
    <button
      type="button"
      class="link"
      onClick={() => actions.show({ kind: "operation", at })}
    >
      {text}
    </button>
  );
  const clientAt = (at: number) => clientName(operations[at]);
  const ended = (at: number) => operations[at].end ?? operations[at].start;
  const isWrong = wrong.length > 0;
  const send = sent === undefined ? undefined : operations[sent];
  return (
    <>
      {gap > 0 && (
        <tr class="gap">
          <td colspan={hasWrong ? 7 : 6}>
            {counted(gap, "unused offset")}
          </td>
        </tr>
      )}
      <tr class={isWrong ? "is-wrong" : ""}>
        <td>{offset}</td>
        <td>
          <span class="token">{JSON.stringify(message)?.slice(0, 24)}</span>
        </td>
        {hasWrong && (
          <td class="wrong">
            {isWrong && `✗ ${wrong.join("; ")}`}
          </td>
        )}
        <td>
          {sent === undefined || send === undefined ? "never" : (
            <>
              {link(sent, moment(send.start))} {clientAt(sent)}
              {send.type === "ok"
                ? ""
                : send.type === "fail"
                ? ", failed"
                : ", never acknowledged"}
            </>
          )}
        </td>
        <td>
          {polls.length === 0 ? "never" : (
            <>
              {link(
                polls[0],
                send === undefined
                  ? moment(ended(polls[0]))
                  : `after ${duration(ended(polls[0]) - send.start)}`,
              )} {clientAt(polls[0])}
              {polls.length > 1 && `, ${polls.length} polls`}
            </>
          )}
        </td>
        <td>
          {commits.length > 0 && (
            <>{link(commits[0], moment(ended(commits[0])))}</>
          )}
        </td>
        <td class="moments">
          <Strip row={row} span={span} run={run} actions={actions} />
        </td>
      </tr>
    </>
  );
}

function Strip({ row, span, run, actions }: {
  readonly row: LogRow;
  readonly span: Span;
  readonly run: RunDocument;
  readonly actions: Actions;
}) {
  const { operations } = run;
  const { sent, polls, commits, reportedCommits } = row;
  const { start, end } = span;
  const x = (time: number) => `${100 * (time - start) / (end - start)}%`;
  const commit = new Set(commits);
  const marks = [
    ...sent === undefined ? [] : [{ kind: "send", at: sent }],
    ...polls.map((at) => ({ kind: commit.has(at) ? "commit" : "poll", at })),
    ...reportedCommits.map((at) => ({ kind: "reported", at })),
  ];
  return (
    <svg height="18" aria-hidden="true">
      {marks.map(({ kind, at }) => {
        const operation = operations[at];
        const ended = operation.end ?? run.duration;
        const time = kind === "send" ? operation.start : ended;
        if (time > end || time < start) return null;
        return (
          <g
            key={`${kind} ${at}`}
            class="mark"
            onClick={() => actions.show({ kind: "operation", at })}
          >
            <title>
              {`${kind === "reported" ? "reported commit" : kind}, ${
                clientName(operation)
              }, ${moment(time)}`}
            </title>
            <Mark kind={kind} x={x(time)} end={x(Math.min(ended, end))} />
          </g>
        );
      })}
    </svg>
  );
}

/** Draws the symbol for a send, poll or commit. Only sends use `end`. */
function Mark({ kind, x, end }: {
  readonly kind: string;
  readonly x: string;
  readonly end: string;
}) {
  if (kind === "send") {
    return (
      <>
        <line class="send" x1={x} x2={end} y1="9" y2="9" />
        <circle class="send" cx={x} cy="9" r="3.5" />
      </>
    );
  }
  return (
    <svg class="sign" x={x} y="0" width="1" height="18">
      {kind === "poll" && <path class="poll" d="M0 5v8" />}
      {kind === "commit" && <path class="commit" d="M0 4v10M-3 14h6" />}
      {kind === "reported" && <path class="reported" d="M0 4v10M-3 4h6" />}
    </svg>
  );
}
