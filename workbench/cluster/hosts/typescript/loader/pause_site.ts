/** A place in a program at which a debugger can pause. */
export interface PauseSite {
  readonly file: string;
  readonly line: number;
  /** The offset in the module's JavaScript, which identifies the site. */
  readonly offset: number;
  /** The offset of the loop that begins at this site. */
  readonly entersLoop?: number;
  /** The loop whose iterations begin at this site. */
  readonly repeatsLoop?: { readonly line: number; readonly offset: number };
}
