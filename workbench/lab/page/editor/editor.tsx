/**
 * Loads the editor on demand and shows the source code as plain text until the
 * editor is ready.
 *
 * @module
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { type EditorProps, type TextEditor } from "./text_editor.ts";

type Module = typeof import("./text_editor.ts");

let loading: Promise<Module> | undefined;

/**
 * Imports the editor's bundle, which is served from the same directory as the
 * page.
 */
const loadEditor = (): Promise<Module> =>
  loading ??= import(new URL("editor.js", document.baseURI).href);

export function Editor(props: EditorProps) {
  const { name, text } = props;
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<TextEditor>();
  const [isLoaded, setLoaded] = useState(false);
  const latest = useRef(props);
  latest.current = props;
  useEffect(() => {
    let isUnmounted = false;
    loadEditor().then(({ TextEditor }) => {
      if (isUnmounted || host.current === null) return;
      editor.current = new TextEditor(host.current, latest.current);
      setLoaded(true);
    });
    return () => {
      isUnmounted = true;
      editor.current?.close();
      editor.current = undefined;
    };
  }, [name]);
  useEffect(() => editor.current?.update(props));
  return (
    <div class="editor">
      {!isLoaded && <pre class="plain">{text}</pre>}
      <div ref={host} class="text-editor" />
    </div>
  );
}
