/** What a person must know to get in and out of the editor. @module */
export const KEYS = "Tab indents; Escape, then Tab, leaves the text.";
