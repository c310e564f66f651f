/** Renders plain text in which backticks mark code. @module */
import { type ComponentChild } from "preact";

/** Renders the parts of a text that are in backticks as code. */
export const renderInlineCode = (text: string): ComponentChild[] =>
  text.split("`").map((part, i) =>
    i % 2 === 0 ? part : <code key={i}>{part}</code>
  );
