/** A place in a program at which a debugger can pause. */
export interface PauseSite {
  readonly file: string;
  readonly line: number;
  /** The offset in the module's JavaScript, which identifies the site. */
  readonly offset: number;
}
