/**
 * Reads the modules that a program embeds in `data:` URLs.
 *
 * @module
 */
import { Buffer } from "node:buffer";
import { unescape } from "node:querystring";

const SOURCE_URL =
  /^data:(?:text|application)\/(?:x-)?(?:(?:java|ecma|type)script|json)[;,]/i;

/** Checks whether a specifier is a `data:` URL with source code or JSON. */
export const isEmbeddedSource = (specifier: string): boolean =>
  SOURCE_URL.test(specifier);

/** Returns the text of a `data:` URL. */
export function readDataUrl(url: string): string {
  const [withoutFragment] = url.split("#");
  const [header, ...parts] = withoutFragment.split(",");
  const body = unescape(parts.join(","));
  return /; *base64$/i.test(header)
    ? Buffer.from(body, "base64").toString()
    : body;
}
