/** The hint that explains how to leave the editor with the keyboard. @module */
export const KEYS =
  "Tab indents. To leave the editor, press Escape and then Tab.";
