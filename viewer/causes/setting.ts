import { type RunDocument } from "../run/document.ts";

/** Returns whether a run had a flag with a value other than 0. */
export const isSet = ({ settings }: RunDocument, flag: string): boolean =>
  settings.some(({ name, value }) => name === flag && value !== "0");
