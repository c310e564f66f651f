/**
 * Loads the editor on demand and shows the source code as plain text until the
 * editor is ready.
 *
 * @module
 */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { loadScript } from "../load_script.ts";
import { type EditorProps, type TextEditor } from "./text_editor.ts";

type Module = typeof import("./text_editor.ts");

/** The delay before the editor's bundle is requested again, in ms. */
const RETRY_DELAY = 1000;

export function Editor(props: EditorProps) {
  const { name, text } = props;
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<TextEditor | undefined>(undefined);
  const [status, setStatus] = useState<"loading" | "failed" | "ready">(
    "loading",
  );
  const latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => {
    let isUnmounted = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const load = (): Promise<void> =>
      loadScript<Module>("editor.js").then(({ TextEditor }) => {
        if (isUnmounted || host.current === null) return;
        editor.current = new TextEditor(host.current, latest.current);
        setStatus("ready");
      }, () => {
        if (isUnmounted) return;
        setStatus("failed");
        timer = setTimeout(load, RETRY_DELAY);
      });
    load();
    return () => {
      isUnmounted = true;
      clearTimeout(timer);
      editor.current?.close();
      editor.current = undefined;
    };
  }, [name]);
  // An ordinary effect runs later, so a key could edit the previous text, and
  // the result would replace a new version from a file or another tab.
  useLayoutEffect(() => editor.current?.update(props));
  return (
    <div class="editor">
      {status !== "ready" && (
        <div>
          {status === "failed" && (
            <p class="error-message" role="alert">
              The editor cannot be loaded. It will open as soon as the lab's
              server is reachable again.
            </p>
          )}
          <pre class="plain">{text}</pre>
        </div>
      )}
      <div ref={host} class="text-editor" />
    </div>
  );
}
