/** Polls a JSON resource for changes, using ETags. @module */

/**
 * Returns a function that fetches the resource. That function returns undefined
 * if the resource is unchanged or the server replies with an error.
 */
export function createPoller<T>(url: string): () => Promise<T | undefined> {
  let tag = "";
  return async () => {
    const response = await fetch(url, {
      headers: { "If-None-Match": tag },
    });
    if (response.status !== 200) return undefined;
    tag = response.headers.get("ETag") ?? "";
    return await response.json();
  };
}
