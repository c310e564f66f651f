import { workloads } from "@glomers/maelstrom";
import { checkEcho } from "@glomers/checkers/workloads";
import { failure, type Workload } from "./workload.ts";

const message = workloads.echo.echo;

/** `echo`: a node must reply with the payload of the request. */
export const echo: Workload = {
  name: "echo",
  clients: "send a string",
  checked:
    "the reply contains the same string, and every request is answered " +
    "unless its node was killed or paused in the meantime",
  rpcs: [{ message, about: "Returns the payload unchanged." }],
  create: ({ random }) => ({
    generator: {
      next: () => ({
        f: "echo",
        value: `Please echo ${random.integer(128)}`,
      }),
    },
    openClient: ({ call }) => ({
      invoke({ value }, done) {
        call(message, { echo: value }, (result) =>
          done(
            result.error ? failure(result) : { type: "ok", value: result.body },
          ));
      },
    }),
    reusable: false,
    check: checkEcho,
  }),
};
