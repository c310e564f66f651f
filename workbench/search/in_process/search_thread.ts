/**
 * The thread that performs one search of a file. It has its own globals and
 * modules, so nothing that the test has imported or mocked reaches the nodes.
 *
 * @module
 */
import { parentPort, workerData } from "node:worker_threads";
import { SimulationError } from "./results.ts";
import { search } from "./searches.ts";
import {
  type ErrorData,
  type ThreadMessage,
  type ThreadRequest,
} from "./thread_messages.ts";

const post = (message: ThreadMessage): void => parentPort?.postMessage(message);

function dataOf(error: unknown): ErrorData {
  const { name, message } = error instanceof Error ? error : Error(`${error}`);
  if (!(error instanceof SimulationError)) return { name, message };
  // A custom workload has functions, so the test inserts its own option.
  const { replay: { workload: _, ...replay } = {}, ...failure } = error.failure;
  return { name, message, failure, ...error.failure.replay && { replay } };
}

const { search: name, path, options, stuckJob }: ThreadRequest = workerData;
try {
  const result = await search(name, { path }, options, {
    ownThread: {
      stuckJob,
      onRun: (job) => post({ kind: "run", job }),
      onProgress: (isOver) => post({ kind: "progress", isOver }),
    },
    print: (stream, text) => post({ kind: "print", stream, text }),
  });
  post({ kind: "result", result });
} catch (error) {
  post({ kind: "error", error: dataOf(error) });
}
