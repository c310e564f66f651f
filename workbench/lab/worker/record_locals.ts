/**
 * Records local variables in a replay of their own. The code that reads them
 * would otherwise appear in the error messages of the displayed run.
 *
 * @module
 */
import { type Locals } from "@glomers/cluster";
import { type SimulationSettings } from "@glomers/cluster/simulation";
import { EventRecorder, type RunEvents } from "@glomers/search";
import { type RecordedLocals } from "../run/protocol.ts";

/**
 * Returns undefined if the replay's messages differ from the original ones.
 *
 * @param times the virtual times of the events to record, in ms
 */
export async function recordLocals(
  original: RunEvents,
  times: readonly number[],
  replay: (settings: SimulationSettings) => Promise<unknown>,
): Promise<RecordedLocals | undefined> {
  const recorder = new EventRecorder();
  const bySentMessage = new Map<number, Locals>();
  const afterEvents: Locals[] = [];
  let sending: Locals | undefined;
  await replay({
    onStateStep() {},
    locals: {
      times: new Set(times),
      beforeSend: (locals) => sending = locals,
      afterEvent: (locals) => afterEvents.push(locals),
    },
    onMessage(event) {
      recorder.settings.onMessage(event);
      if (event.type !== "send") return;
      if (sending) bySentMessage.set(event.packet.id, sending);
      sending = undefined;
    },
  });
  const repeated = recorder.finish(original.history);
  return repeated && trafficOf(repeated) === trafficOf(original)
    ? { bySentMessage, afterEvents }
    : undefined;
}

/** Omits the bodies of errors, which can quote the program's code. */
const trafficOf = ({ messages }: RunEvents): string =>
  messages.map(({ src, dest, type, text }) =>
    `${src} ${dest} ${type === "error" ? type : text}`
  ).join("\n");
