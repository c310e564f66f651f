/**
 * Serves the lab as a static host would.
 *
 * @module
 */
import { languageScript, playgroundFiles } from "@glomers/lab/site";

const types: Readonly<Record<string, string>> = {
  html: "text/html",
  js: "text/javascript",
  css: "text/css",
};

let files: Map<string, string> | undefined;

/** A static file server for the lab on a free port. */
export class Site implements AsyncDisposable {
  // Build the files now, because a request could time out during the build.
  readonly #files = files ??= new Map(Object.entries(playgroundFiles("files")));
  // The language service costs seconds, so by default it never gets ready.
  #language = "export function serve() {}";
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    (request) => {
      const name = new URL(request.url).pathname.slice(1) || "index.html";
      const text = name === "language.js"
        ? this.#language
        : this.#files.get(name);
      const type = types[name.split(".").at(-1) ?? ""] ?? "text/plain";
      return new Response(text ?? "", {
        status: text === undefined ? 404 : 200,
        headers: { "Content-Type": type },
      });
    },
  );

  /** Serves the editor's language service, or a replacement, from now on. */
  async serveLanguage(script?: string): Promise<void> {
    this.#language = script ?? await languageScript();
  }

  /** Returns the URL for a fragment such as `#lesson/broadcast`. */
  address(hash: string): URL {
    return new URL(`http://127.0.0.1:${this.#server.addr.port}/${hash}`);
  }

  /** Returns the URL that plays a run with the given flags of `simulate`. */
  addressOf(flags: string): URL {
    const words = flags.split(" ").map(encodeURIComponent).join("+");
    return this.address(`#play/${words}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.shutdown();
  }
}
