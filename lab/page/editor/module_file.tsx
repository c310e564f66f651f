/**
 * Programs in other languages: WebAssembly in files that somebody gives to the
 * page. They stay there.
 *
 * @module
 */
import { useEffect, useRef } from "preact/hooks";
import { messageOf } from "../../../lib/errors.ts";
import { withoutGoSignals } from "../../../workbench/cluster/wasi/go_signals.ts";
import { type SimulatedRun } from "../../../workbench/cluster/run_options.ts";
import { workloadSpecs } from "../../../workbench/workloads/mod.ts";
import { withWorkload } from "../../run/program_defaults.ts";

/** Whether a program, by its path, is such a file. */
export const isModuleFile = (path: string): boolean => path.endsWith(".wasm");

type Take = (file: File) => void;

/** @throws {Error} there is no program in it: a sentence for a person */
export async function moduleIn(file: File): Promise<WebAssembly.Module> {
  const { name } = file;
  if (!isModuleFile(name)) {
    throw new Error(
      `${name} is not a .wasm file. Build your node for WASI. In Go, for example, ` +
        "run GOOS=wasip1 GOARCH=wasm go build -o node.wasm",
    );
  }
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    return await WebAssembly.compile(withoutGoSignals(bytes));
  } catch (error) {
    throw new Error(
      `${name} is not a valid WASI preview 1 module: ${messageOf(error)}`,
    );
  }
}

/** Takes a file that is dropped, wherever on the page. */
export function useDroppedFile(take: Take): void {
  useEffect(() => {
    const allow = (event: DragEvent) => {
      if (event.dataTransfer?.types.includes("Files")) event.preventDefault();
    };
    const drop = (event: DragEvent) => {
      const file = event.dataTransfer?.files[0];
      if (file === undefined) return;
      // An editor has taken what is text.
      if (event.defaultPrevented && !isModuleFile(file.name)) return;
      event.preventDefault();
      take(file);
    };
    addEventListener("dragover", allow);
    addEventListener("drop", drop);
    return () => {
      removeEventListener("dragover", allow);
      removeEventListener("drop", drop);
    };
  }, [take]);
}

/** Asks for a file. */
export function ModuleButton({ take }: { readonly take: Take }) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <button
        type="button"
        class="link"
        title="A node in Go, Rust or C, built for WASI"
        onClick={() => input.current?.click()}
      >
        Open a .wasm file
      </button>
      <input
        ref={input}
        type="file"
        accept=".wasm"
        hidden
        onChange={({ currentTarget }) => {
          const file = currentTarget.files?.[0];
          // The same may be chosen again, when it was built again.
          currentTarget.value = "";
          if (file) take(file);
        }}
      />
    </>
  );
}

/** In the place of a text: what a module does not say, and where its file is. */
export function ModuleWords({ run, change }: {
  readonly run: SimulatedRun;
  readonly change: (run: SimulatedRun) => void;
}) {
  return (
    <div class="module rest">
      <p>
        <label>
          Workload{" "}
          <select
            value={run.workload}
            onChange={({ currentTarget: { value } }) =>
              change(withWorkload(run, value))}
          >
            {Object.keys(workloadSpecs).map((it) => (
              <option key={it} value={it}>{it}</option>
            ))}
          </select>
        </label>
      </p>
      <p>
        After you rebuild the file, drop it here again to run the new version.
      </p>
      <p>
        The file stays in your browser and is not part of the URL. If you share
        the URL, share the file too.
      </p>
    </div>
  );
}
