/**
 * The permissions of the files in an exercise project.
 *
 * @module
 */

const EXECUTABLE_MODE = 0o755;
const REGULAR_MODE = 0o644;

/**
 * Derives a file's mode from its content, because packing may have changed the
 * mode of the template.
 */
export const projectFileMode = (text: string): number =>
  text.startsWith("#!/") ? EXECUTABLE_MODE : REGULAR_MODE;
