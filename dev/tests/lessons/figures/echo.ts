import { quote } from "../page_check.ts";
import { type Pages } from "./page.ts";

export const echo: Pages = {
  "1_no_answer": {
    quotes([replying, silent]) {
      const { node, duration } = silent.request({ type: "info" });
      const [client] = replying.document.clients;
      return [
        quote`requests to the node ${client.node}`,
        quote`from the client ${client.ids[0]}`,
        quote`reaches ${node} and…waits for ${duration} seconds`,
        quote`conclude that ${node} never…In fact ${node} did`,
        quote`times out after ${duration} seconds`,
      ];
    },
    general: ["four possible causes"],
  },
  "2_one_variable": {
    quotes([, run]) {
      const [first, second] = run.requests();
      return [
        quote`sends "${first.value}" and receives "${first.result.echo}"`,
        quote`first request arrives at ${first.start} ms`,
        quote`request arrives at ${second.start} ms…resumes at ${first.end} ms`,
        quote`need ${first.duration} ms to reply`,
      ];
    },
    general: ["The two requests"],
  },
  "3_ask_another": {
    quotes([healthy, run]) {
      const { start, end, unheard = {} } = run.fault();
      const [[a], [b], [c]] = [unheard.n0, unheard.n1, unheard.n2];
      const [n0, n1, n2] = run.nodes;
      const call = run.message(
        { type: "ask", fate: "arrived" },
        ({ sent }) => sent > 0,
      );
      const request = run.request({
        node: call.from,
        start: call.sent,
        type: "info",
      });
      const reply = run.message({
        from: call.to,
        sent: call.ended,
        fate: "cut off",
      });
      return [
        quote`now ${run.nodes.length} nodes`,
        quote`it is ${healthy.options.latencyMs} ms between…takes ${healthy.figures.median} ms`,
        quote`partitioned from ${start} to ${end} s`,
        quote`from ${a} to ${n0}, from ${b} to ${n1}, and from ${c} to ${n2}`,
        quote`${request.node} receives an echo request at ${request.start} s and calls ${call.to}`,
        quote`Did ${call.to} receive it?…reaches ${call.to}, but`,
        quote`dropped at ${reply.ended} s. ${reply.from} has done the work, and ${reply.to} has`,
        quote`payment, ${reply.to} could`,
      ];
    },
    general: ["zero between a client", "between two nodes"],
  },
  "4_the_script": {
    quotes([partitioned, paused]) {
      const { start, end } = partitioned.fault();
      const { max } = paused.figures;
      const slowest = paused.request(({ duration }) => duration > max - 1);
      const pause = paused.fault(({ start, end = 0, nodes }) =>
        start <= slowest.start && slowest.start < end &&
        nodes.length === paused.nodes.length
      );
      return [
        quote`the first from ${start} to ${end} s`,
        quote`_paused_ at ${pause.start} s…up to ${max} s late`,
      ];
    },
    general: ["two properties", "five challenges", "after a second of silence"],
  },
};
