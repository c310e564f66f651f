import { common, type LessonRun, type Request } from "../lesson_run.ts";
import { quote } from "../page_check.ts";
import { listOf, type Pages } from "./page.ts";

/** Returns the first request that repeats an ID, after the original one. */
function firstRepeat(run: LessonRun): [Request, Request] {
  const requests = run.requests({ type: "ok" });
  const byId = Map.groupBy(requests, ({ result }) => result);
  const [[original, repeat]] = [...byId.values()].filter(({ length }) =>
    length > 1
  );
  return [original, repeat];
}

const firstIdOf = (run: LessonRun, node: string): string =>
  run.request({ node, type: "ok" }).result;

export const uniqueIds: Pages = {
  "1_count": {
    quotes([, run]) {
      const id = common(run.nodes, (node) => firstIdOf(run, node));
      return [
        quote`any of ${run.nodes.length} nodes`,
        quote`each node returns ${id}`,
        quote`return the ID ${id}`,
      ];
    },
    general: [
      "* 1e6",
      "about 1,200. With a million",
      "reaches 50%",
      "2 ** 104",
    ],
  },
  "2_name_and_count": {
    quotes([partitioned, run]) {
      const [n0, n1] = partitioned.nodes;
      const [one, two] = partitioned.requests({ node: n0 });
      const [original, repeat] = firstRepeat(run);
      const { nodes, start, end } = run.fault();
      return [
        quote`${n0} then generates \`${one.result}\`, \`${two.result}\``,
        quote`${n1} starts at \`${firstIdOf(partitioned, n1)}\``,
        quote`${
          listOf(nodes)
        } is killed at ${start} s and restarts at ${end} s`,
        quote`again at \`${repeat.result}\`…that ID at ${original.end} s`,
        quote`counts from ${repeat.result.split("-")[1]} again`,
      ];
    },
    general: ["between 0.1 and 10 ms", "block of 1,000"],
  },
  "3_name_and_time": {
    quotes([, run, busy]) {
      const [original, repeat] = firstRepeat(run);
      const { node, result } = original;
      const { start, end } = run.fault(({ nodes }) => nodes.includes(node));
      return [
        quote`jump by up to ${run.options.clockSkewMs} ms`,
        quote`${node} returns \`${result}\` at ${original.end} s`,
        quote`killed at ${start} s and restarts at ${end} s`,
        quote`At ${repeat.end} s, its clock reads ${
          Number(result.split("-")[1])
        } again, so it returns \`${result}\``,
        quote`at ${busy.options.rate} requests per second`,
      ];
    },
    general: ["two machines", "last + 1", "Two faults"],
  },
  "4_ask_one": {
    quotes([healthy, run, killed]) {
      const keeper = common(healthy.messages({ type: "next" }), ({ to }) => to);
      const others = healthy.nodes.filter((node) => node !== keeper);
      const wait = common(
        healthy.requests(({ node }) => node !== keeper),
        ({ duration }) => Math.round(duration),
      );
      const { start, end } = run.fault();
      const request = run.message({ type: "next", fate: "cut off" });
      const reply = run.message({ type: "next_ok", fate: "cut off" });
      const failed = run.requests(
        { type: "info" },
        (op) => op.start < (end ?? 0),
      );
      const [, repeat] = firstRepeat(killed);
      const victim = common(
        killed.fault().nodes.filter((node) => node === keeper),
        String,
      );
      return [
        quote`${keeper} keeps the only counter`,
        quote`to ${others[0]} or ${
          others[1]
        } waits ${wait} ms for the round trip to ${keeper}`,
        quote`lasts from ${start} to ${end} s`,
        quote`drops ${request.from}'s requests to ${request.to} and ${reply.from}'s replies to ${reply.to}`,
        quote`${keeper} keeps serving…clients of ${
          listOf([...new Set(failed.map(({ node }) => node))])
        } get…after ${failed[0].duration} second`,
        quote`${request.from} has only`,
        quote`${victim} is killed and starts counting from ${repeat.result} again`,
        quote`that ${keeper} allocates…${reply.from} receives ${reply.to}'s request`,
        quote`cannot reach ${keeper} cannot`,
        quote`round trip to ${keeper}`,
        quote`restart, ${victim} counts from ${repeat.result} again`,
      ];
    },
    general: ["three costs", "two options"],
  },
  "5_the_script": {
    quotes: () => [],
    general: [
      "`n0.…-17` and `n1.…-4`",
      "Two incarnations could",
      "104 random bits, so two",
      "2^-104. After a million",
      "10^-19",
    ],
  },
};
