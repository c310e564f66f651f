/**
 * Makes WebAssembly compile at once. The engine would use another thread, for
 * which virtual time does not wait, so a node would seem never to reply.
 *
 * @module
 */
import { replace } from "./patch.ts";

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
  replace(
    WebAssembly,
    "compile",
    (bytes: Bytes) =>
      new Promise((resolve) => resolve(new WebAssembly.Module(bytes))),
  );
  replace(
    WebAssembly,
    "instantiate",
    (...args: Parameters<typeof instantiate>) =>
      new Promise((resolve) => resolve(instantiate(...args))),
  );
}
