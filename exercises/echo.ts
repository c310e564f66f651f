/**
 * The exercise for challenge 1: echo.
 *
 * @module
 */
import { type Exercise, type Request } from "./exercise.ts";

const requests: readonly Request[] = [
  {
    type: "echo",
    fields: ["echo"],
    description: "Reply with `echo_ok`, and copy the request's `echo` field " +
      "into the reply.",
  },
];

const oneNode = "-w echo --node-count 1 --rate 10 --time-limit 2";

export const echo: Exercise = {
  id: "echo",
  challenge: "1",
  title: "Echo",
  starter: "exercises/starters/echo.ts",
  solution: "echo.ts",
  lesson: "echo",
  stages: [
    {
      id: "1",
      title: "Echo",
      task: [
        "A distributed system runs on several machines, called nodes, which " +
        "communicate only by sending messages. Your program is one node. It " +
        "receives requests from clients and sends replies.",
        "Each message has a JSON body with a `type`. The type of a reply is " +
        "the type of its request followed by `_ok`. With a node library, " +
        "which handles addressing and startup, you only write a handler for " +
        "each type of request.",
        "In this stage, a client sends some text to a single node. Reply to " +
        "every request with the same text.",
      ],
      requests,
      hints: [
        "Which field of the request does the client expect to get back?",
        "The text is different in every request, so the reply must be built " +
        "from the request.",
        "In the `echo` handler, replace the error with a reply whose `type` " +
        "is `echo_ok` and whose `echo` field is the `echo` field of the " +
        "request.",
      ],
      claims: "-w echo --node-count 1 --rate 100 --time-limit 5",
      seeds: 10,
      benchmark: {
        flags: oneNode,
        seeds: 1,
        reference: { msgsPerOp: 0, median: 0, max: 0 },
      },
    },
  ],
};
