import { type RunDocument } from "../run/document.ts";

/** Returns whether a flag was set to a value other than 0 in a run. */
export const isSet = ({ settings }: RunDocument, flag: string): boolean =>
  settings.some(({ name, value }) => name === flag && value !== "0");
