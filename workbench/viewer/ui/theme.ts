/**
 * Notifies components when the page switches between the light, dark and print
 * themes.
 *
 * @module
 */
import { options } from "preact";
import { useEffect, useState } from "preact/hooks";

// Switch to the light theme in `beforeprint`, because canvases read their
// colors before the browser applies the print styles.
addEventListener("beforeprint", () => {
  document.documentElement.style.colorScheme = "light";
});
addEventListener("afterprint", () => {
  document.documentElement.style.colorScheme = "";
});

/**
 * Calls `repaint` synchronously when the theme changes. Returns a function that
 * unsubscribes.
 */
export function onThemeChange(repaint: () => void): () => void {
  const queries = ["(prefers-color-scheme: dark)", "print"]
    .map((query) => matchMedia(query));
  for (const query of queries) query.addEventListener("change", repaint);
  addEventListener("beforeprint", repaint);
  addEventListener("afterprint", repaint);
  return () => {
    for (const query of queries) query.removeEventListener("change", repaint);
    removeEventListener("beforeprint", repaint);
    removeEventListener("afterprint", repaint);
  };
}

/** Returns whether the page is being printed. */
export function usePrinting(): boolean {
  const [isPrinting, set] = useState(false);
  useEffect(() => {
    const query = matchMedia("print");
    const show = (isOnPaper: boolean) => {
      // Render synchronously, because the browser prints as soon as the handler
      // returns.
      const { debounceRendering } = options;
      options.debounceRendering = (render) => render();
      set(isOnPaper);
      options.debounceRendering = debounceRendering;
    };
    const change = () => show(query.matches);
    const before = () => show(true);
    const after = () => show(false);
    change();
    query.addEventListener("change", change);
    addEventListener("beforeprint", before);
    addEventListener("afterprint", after);
    return () => {
      query.removeEventListener("change", change);
      removeEventListener("beforeprint", before);
      removeEventListener("afterprint", after);
    };
  }, []);
  return isPrinting;
}
