/**
 * A single node, to which a test passes each message and timer itself.
 *
 * @module
 */
import {
  type Body,
  type Message,
  Node,
  parseMessage,
  type Runtime,
} from "@glomers/maelstrom";

export const INIT =
  '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,' +
  '"node_id":"n0","node_ids":["n0"]}}';

/** Creates a node whose clock and network the test controls. */
export function harness(
  { chance = 0.5, init = true, runtime = {} as Partial<Runtime> } = {},
) {
  const clock = { now: 0 };
  const waits: number[] = [];
  const logged: string[] = [];
  const sent: Message[] = [];
  const timers = new Map<number, () => void>();
  let lastTimer = 0;
  const node = new Node({
    args: [],
    now: () => clock.now,
    random: () => chance,
    setTimer: (callback, ms) => {
      waits.push(ms);
      const id = ++lastTimer;
      timers.set(id, callback);
      return { cancel: () => timers.delete(id) };
    },
    send: (src, dest, body) => sent.push({ src, dest, body: JSON.parse(body) }),
    log: (text) => logged.push(text),
    ...runtime,
  });
  if (init) node.receive(parseMessage(INIT.replace('["n0"]', '["n0","n1"]')));
  sent.length = 0;
  const fire = () => {
    const due = [...timers.values()];
    timers.clear();
    due.forEach((callback) => callback());
  };
  const receive = (src: string, body: Body) =>
    node.receive({ src, dest: "n0", body });
  return { node, sent, timers, fire, receive, clock, waits, logged };
}

/** Lets all pending promise continuations run. */
export async function continuations(): Promise<void> {
  for (let i = 0; i < 50; i++) await undefined;
}
