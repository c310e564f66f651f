/**
 * Lets the lab's page read and save the learner's work.
 *
 * A link can contain a stranger's program, whose worker has the page's origin
 * and may request the same URLs. Each request therefore needs a token, which the
 * server sends only into a frame. A worker cannot create a frame, and another
 * site can neither embed this one nor read it. A page that outlives the server
 * loads the frame again to get the next server's token.
 *
 * @module
 */
import { randomBytes } from "node:crypto";
import { isObject } from "@glomers/maelstrom/basics";
import {
  editOf,
  type WorkChange,
  type WorkFolder,
  type WorkReply,
} from "../run/project/work.ts";
import { HttpError } from "./http_error.ts";

/** The guarded access to a project. */
export class WorkAccess {
  readonly #token = randomBytes(32).toString("base64url");

  constructor(private readonly folder: WorkFolder) {}

  /** Responds with a document whose title is the token. */
  frame({ headers }: Request): Response {
    // A script cannot set this header.
    if (headers.get("Sec-Fetch-Dest") !== "iframe") {
      throw new HttpError(403, "Only the lab's own page may load this frame.");
    }
    return new Response(`<!doctype html><title>${this.#token}</title>`, {
      headers: {
        "Content-Type": "text/html; charset=utf-8",
        "Content-Security-Policy": "default-src 'none'; frame-ancestors 'self'",
      },
    });
  }

  /** Saves the change in a POST request, and returns the work after it. */
  async answer(request: Request): Promise<WorkReply> {
    if (request.headers.get("X-Token") !== this.#token) {
      throw new HttpError(403, "Only the lab's own page may access your work.");
    }
    if (request.method !== "POST") return this.folder.read();
    const change: unknown = await request.json().catch(() => undefined);
    const edit = isChange(change) && editOf(change);
    if (!edit) {
      throw new HttpError(400, "The lab saves only answers and progress.");
    }
    const isRefused = !this.folder.save(edit, change.replaces);
    return { ...this.folder.read(), isRefused };
  }
}

function isChange(body: unknown): body is WorkChange {
  if (!isObject(body)) return false;
  const { key, value = "", replaces = "" } = body;
  return [key, value, replaces].every((field) => typeof field === "string");
}
