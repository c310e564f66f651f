/**
 * Makes WebAssembly compile at once. The engine would use another thread, for
 * which virtual time does not wait, so a node would seem never to reply.
 *
 * @module
 */
import { virtualize } from "./virtual_globals.ts";

type Bytes = ConstructorParameters<typeof WebAssembly.Module>[0];

function instantiate(
  source: Bytes | WebAssembly.Module,
  imports?: WebAssembly.Imports,
): WebAssembly.Instance | WebAssembly.WebAssemblyInstantiatedSource {
  if (source instanceof WebAssembly.Module) {
    return new WebAssembly.Instance(source, imports);
  }
  const module = new WebAssembly.Module(source);
  return { module, instance: new WebAssembly.Instance(module, imports) };
}

export function compileWebAssemblyAtOnce(): void {
  virtualize(
    WebAssembly,
    "compile",
    (_, bytes: Bytes) =>
      new Promise((resolve) => resolve(new WebAssembly.Module(bytes))),
  );
  virtualize(
    WebAssembly,
    "instantiate",
    (_, ...args: Parameters<typeof instantiate>) =>
      new Promise((resolve) => resolve(instantiate(...args))),
  );
}
