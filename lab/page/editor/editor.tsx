/**
 * The editor's place: until its script is there, the text can be read.
 *
 * @module
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { type EditorProps, type TextEditor } from "./text_editor.ts";

type Module = typeof import("./text_editor.ts");

let loading: Promise<Module> | undefined;

/** Fetches the editor, which lies beside the page. */
const loadEditor = (): Promise<Module> =>
  loading ??= import(new URL("editor.js", document.baseURI).href);

export function Editor(props: EditorProps) {
  const { name, text } = props;
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<TextEditor>();
  const [hasCome, come] = useState(false);
  const latest = useRef(props);
  latest.current = props;
  useEffect(() => {
    let isOver = false;
    loadEditor().then(({ TextEditor }) => {
      if (isOver || host.current === null) return;
      editor.current = new TextEditor(host.current, latest.current);
      come(true);
    });
    return () => {
      isOver = true;
      editor.current?.close();
      editor.current = undefined;
    };
  }, [name]);
  useEffect(() => editor.current?.update(props));
  return (
    <div class="editor">
      {!hasCome && <pre class="plain">{text}</pre>}
      <div ref={host} class="text-editor" />
    </div>
  );
}
