/** What a person must know to get in and out of the editor. @module */
export const KEYS =
  "Tab indents. To leave the editor, press Escape and then Tab.";
