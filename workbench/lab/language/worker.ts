/**
 * The entry point of the worker that runs TypeScript's language service.
 *
 * @module
 */
import { expose } from "comlink";
import { type Files } from "./protocol.ts";
import { LanguageService } from "./service.ts";

/** Starts to answer the editor's questions, and notifies the page. */
export function serve(libraries: Files): void {
  expose(new LanguageService(libraries));
  postMessage("ready");
}
