/**
 * The worker's entry point, which performs the page's jobs one at a time.
 *
 * @module
 */
import "../global.ts";
import "@glomers/bundles/older-engines";
import { messageOf } from "@glomers/maelstrom/basics";
import {
  type Answer,
  type ErrorReport,
  type Request,
} from "../run/protocol.ts";
import { install } from "./guard.ts";
import { perform } from "./perform.ts";
import { ProgramError } from "@glomers/cluster/loader";

// Save a reference to postMessage before the guard (see guard.ts) blocks access
// to it.
const post: (answer: Answer) => void = postMessage.bind(globalThis);

addEventListener("message", async ({ data }: MessageEvent<Request>) => {
  const { id, job } = data;
  try {
    const outcome = await perform(job, {
      progressed: (time) => post({ id, kind: "progress", time }),
      checking: (time) => post({ id, kind: "checking", time }),
      delivering: (time, node, what) =>
        post({ id, kind: "next", time, node, what }),
    });
    post({ id, kind: "done", outcome });
  } catch (error) {
    post({ id, kind: "failed", failure: failureOf(error) });
  }
});

const failureOf = (error: unknown): ErrorReport => ({
  message: messageOf(error),
  ...error instanceof ProgramError && error.position,
});

install();

post({ kind: "ready" });
