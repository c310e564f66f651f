/**
 * The settings form, which has a field for each flag of `simulate`.
 *
 * @module
 */
import { type ComponentChildren } from "preact";
import {
  challenges,
  challengesOf,
  knownWorkload,
  label,
  workloadSpecs,
} from "@glomers/cluster/workloads";
import { camel, type Flag } from "@glomers/flags";
import { withChallenge, withWorkload } from "../../run/program_defaults.ts";
import { withNodes } from "../../run/sweep.ts";
import { latencies, type SimulatedRun } from "@glomers/cluster/options";
import { faults } from "@glomers/cluster/faults";
import { Field } from "../field.tsx";
import { capital } from "@glomers/common";
import { describeFaultKinds } from "@glomers/checkers/run";

type Change = (change: Partial<SimulatedRun>) => void;

interface Props {
  readonly run: SimulatedRun;
  /** The program's source code. */
  readonly text: string;
  readonly change: Change;
  /** Replaces all the settings. */
  readonly replace: (run: SimulatedRun) => void;
}

export function Controls({ run, text, change, replace }: Props) {
  const { own, nemesis } = run;
  const [variant] = challengesOf(run);
  const challenge = challenges.find(({ id }) => id === variant);
  const flags = Object.entries(knownWorkload(run.workload)?.flags ?? {});
  return (
    <form class="controls" onSubmit={(event) => event.preventDefault()}>
      <Group title="Cluster">
        <div class="field">
          <label class="label" for="challenge">Challenge</label>
          <select
            id="challenge"
            value={challenge?.id ?? ""}
            onChange={({ currentTarget: { value } }) => {
              const found = challenges.find(({ id }) => id === value);
              if (found !== undefined) replace(withChallenge(run, found, text));
            }}
          >
            <option value="">
              {challenge === undefined ? "choose a challenge" : ""}
            </option>
            {challenges.map((entry) => (
              <option key={entry.id} value={entry.id}>
                {label(entry)} {entry.title}
              </option>
            ))}
          </select>
        </div>
        <Choice
          name="workload"
          label="Workload"
          value={run.workload}
          all={Object.keys(workloadSpecs)}
          choose={(name) => change(withWorkload(run, name))}
        />
        <NumberSetting
          name="node-count"
          label="Nodes"
          value={run.nodeIds.length}
          min={1}
          max={25}
          step={1}
          turn={(count) => change(withNodes(run, count))}
        />
        <NumberSetting
          name="rate"
          label="Requests per second"
          value={run.rate}
          min={0}
          max={200}
          step={1}
          most={5000}
          turn={(rate) => change({ rate })}
        />
        <NumberSetting
          name="time-limit"
          label="Duration (s)"
          value={run.timeLimitSeconds}
          min={1}
          max={60}
          step={1}
          most={600}
          turn={(timeLimitSeconds) => change({ timeLimitSeconds })}
        />
      </Group>
      <Group title="Network">
        <NumberSetting
          name="latency"
          label="Latency (ms)"
          value={run.latencyMs}
          min={0}
          max={500}
          step={1}
          most={10_000}
          turn={(latencyMs) => change({ latencyMs })}
        />
        <Choice
          name="latency-dist"
          label="Latency distribution"
          value={run.latencyDist}
          all={latencies.names}
          choose={(latencyDist) => change({ latencyDist })}
        />
        <NumberSetting
          name="p-loss"
          label="Message loss (%)"
          value={percent(run.pLoss)}
          min={0}
          max={50}
          step={1}
          most={100}
          turn={(p) => change({ pLoss: p / 100 })}
        />
        <NumberSetting
          name="p-duplicate"
          label="Duplication (%)"
          value={percent(run.pDuplicate)}
          min={0}
          max={50}
          step={1}
          most={100}
          turn={(p) => change({ pDuplicate: p / 100 })}
        />
      </Group>
      <Group title="Faults">
        {faults.map((kind) => (
          <div key={kind} class="field" data-flag="nemesis">
            <label class="label" for={`nemesis-${kind}`}>
              {capital(describeFaultKinds([kind]))}
            </label>
            <input
              id={`nemesis-${kind}`}
              type="checkbox"
              checked={nemesis.includes(kind)}
              onChange={({ currentTarget: { checked } }) =>
                change({
                  nemesis: faults.filter((other) =>
                    other === kind ? checked : nemesis.includes(other)
                  ),
                })}
            />
          </div>
        ))}
        <NumberSetting
          name="nemesis-interval"
          label="Fault interval (s)"
          value={run.nemesisIntervalSeconds}
          min={0.25}
          max={30}
          step={0.25}
          most={600}
          turn={(nemesisIntervalSeconds) => change({ nemesisIntervalSeconds })}
        />
        <NumberSetting
          name="clock-skew"
          label="Clock skew (ms)"
          value={run.clockSkewMs}
          min={0}
          max={2000}
          step={50}
          most={1e6}
          turn={(clockSkewMs) => change({ clockSkewMs })}
        />
      </Group>
      <Group title="Requirements">
        <div class="field" data-flag="availability">
          <label class="label" for="availability">Requests may fail</label>
          <select
            id="availability"
            value={run.availability === "total" ? "total" : ""}
            onChange={({ currentTarget: { value } }) =>
              change({ availability: value === "total" ? value : undefined })}
          >
            <option value="">yes</option>
            <option value="total">no, all must succeed</option>
          </select>
        </div>
        {flags.map(([name, flag]) => (
          <WorkloadFlag
            key={name}
            name={name}
            flag={flag}
            value={own[camel(name)]}
            set={(value) => change({ own: { ...own, [camel(name)]: value } })}
          />
        ))}
      </Group>
      <Group title="Program options">
        <div class="field">
          <label class="label" for="arguments">Arguments</label>
          <Field
            id="arguments"
            type="text"
            placeholder="e.g. --max-wait 500"
            value={run.args.join(" ")}
            take={({ value }) =>
              change({
                args: value.split(/\s+/).filter((word) => word !== ""),
              })}
          />
        </div>
      </Group>
      <Group title="Randomness">
        <div class="field" data-flag="seed">
          <label class="label" for="seed">Seed</label>
          <span class="row">
            <Field
              id="seed"
              type="text"
              value={run.seed}
              take={({ value }) => change({ seed: value })}
            />
            <button
              type="button"
              class="link"
              title="Run the same settings with another seed"
              onClick={() => change({ seed: nextSeed(run.seed) })}
            >
              Next seed
            </button>
          </span>
        </div>
      </Group>
    </form>
  );
}

/** Returns the next seed: `a/1` follows `a`, and `a/2` follows `a/1`. */
export function nextSeed(seed: string): string {
  const [, base, n] = /^(.*)\/(\d+)$/.exec(seed) ?? [];
  return base === undefined ? `${seed}/1` : `${base}/${Number(n) + 1}`;
}

const capitalize = (text: string) => text[0].toUpperCase() + text.slice(1);

const percent = (share: number) => Math.round(share * 10_000) / 100;

function Group({ title, children }: {
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  return (
    <fieldset>
      <legend>{title}</legend>
      {children}
    </fieldset>
  );
}

/** Renders a numeric setting as a slider and an input field. */
function NumberSetting(
  { name, label, value, min, max, most = max, step, turn }: {
    /** The name of the flag. */
    readonly name: string;
    readonly label: string;
    readonly value: number;
    readonly min: number;
    /** The maximum of the slider. */
    readonly max: number;
    /** The maximum of the input field. Defaults to `max`. */
    readonly most?: number;
    readonly step: number;
    readonly turn: (value: number) => void;
  },
) {
  const set = (text: string) => {
    const number = Number(text);
    if (text !== "" && number >= min && number <= most) turn(number);
  };
  return (
    <div class="field" data-flag={name}>
      <label class="label" for={name}>{label}</label>
      <span class="row">
        <input
          type="range"
          aria-label={label}
          min={min}
          max={max}
          step={step}
          value={Math.min(value, max)}
          onInput={({ currentTarget: { value } }) => set(value)}
        />
        <Field
          id={name}
          type="number"
          min={min}
          max={most}
          step="any"
          value={value}
          take={({ value }) => set(value)}
        />
      </span>
    </div>
  );
}

function Choice({ name, label, value, all, choose }: {
  readonly name: string;
  readonly label: string;
  readonly value: string;
  readonly all: readonly string[];
  readonly choose: (value: string) => void;
}) {
  return (
    <div class="field" data-flag={name}>
      <label class="label" for={name}>{label}</label>
      <select
        id={name}
        value={value}
        onChange={({ currentTarget: { value } }) => choose(value)}
      >
        {all.map((choice) => (
          <option key={choice} value={choice}>{choice}</option>
        ))}
      </select>
    </div>
  );
}

/**
 * Renders the field for a workload-specific flag. The flag's definition
 * supplies the functions that parse and format its value.
 */
function WorkloadFlag({ name, flag, value, set }: {
  readonly name: string;
  readonly flag: Flag<unknown>;
  readonly value: unknown;
  readonly set: (value: unknown) => void;
}) {
  const help = flag.help.replaceAll("`", "");
  const read = (input: HTMLInputElement) => {
    try {
      set(flag.read(input.value, name, flag.default));
      input.setCustomValidity("");
    } catch (error) {
      input.setCustomValidity(error instanceof Error ? error.message : "");
      input.reportValidity();
    }
  };
  const names = flag.names ?? [];
  return (
    <div class="field" data-flag={name} title={help}>
      <label class="label" for={name}>
        {capitalize(name.replaceAll("-", " "))}
      </label>
      {flag.value === undefined
        ? (
          <input
            id={name}
            type="checkbox"
            checked={value === true}
            onChange={({ currentTarget: { checked } }) => set(checked)}
          />
        )
        : names.includes(flag.write(value))
        ? (
          <select
            id={name}
            value={flag.write(value)}
            onChange={({ currentTarget: { value } }) =>
              set(flag.read(value, name, flag.default))}
          >
            {names.map((choice) => (
              <option key={choice} value={choice}>{choice}</option>
            ))}
          </select>
        )
        : (
          <Field
            id={name}
            type="text"
            value={flag.write(value)}
            take={read}
          />
        )}
    </div>
  );
}
