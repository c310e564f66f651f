/**
 * Starts the language service's worker, which all editors of a page share.
 *
 * @module
 */
import { type Remote, wrap } from "comlink";
import { type LanguageQueries } from "../../../language/protocol.ts";

let connection: Promise<Remote<LanguageQueries>> | undefined;

/** Returns the language service. After a failure, the next call tries again. */
export const connect = (): Promise<Remote<LanguageQueries>> =>
  connection ??= startWorker().catch((error) => {
    connection = undefined;
    throw error;
  });

function startWorker(): Promise<Remote<LanguageQueries>> {
  // The page's Content Security Policy allows only workers from blob URLs.
  const script = JSON.stringify(new URL("language.js", document.baseURI));
  const code = `import(${script})
    .then(({ serve, standardLibrary, nodeLibrary }) =>
      serve({ ...standardLibrary, ...nodeLibrary }))
    .catch((error) => postMessage(String(error)));`;
  const blob = new Blob([code], { type: "text/javascript" });
  const worker = new Worker(URL.createObjectURL(blob), { type: "module" });
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      worker.terminate();
      reject(new Error(reason));
    };
    worker.addEventListener("error", ({ message }) => fail(message));
    worker.addEventListener("message", ({ data }) => {
      if (data === "ready") resolve(wrap<LanguageQueries>(worker));
      else fail(data);
    }, { once: true });
  });
}
