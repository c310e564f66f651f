import { type RunDocument } from "../run/document.ts";

/** Whether a run had a flag, with another value than 0. */
export const isSet = ({ settings }: RunDocument, flag: string): boolean =>
  settings.some(({ name, value }) => name === flag && value !== "0");
