/**
 * Typed definitions of flags. One definition supplies a flag's parser,
 * formatter, default and help text.
 *
 * @module
 */
export { closest, didYouMean } from "../closest.ts";
export {
  type Camel,
  camel,
  type Flag,
  type Flags,
  list,
  number,
  numberOr,
  offered,
  oneOf,
  optional,
  ranges,
  someOf,
  text,
  toggle,
  UsageError,
  type Values,
} from "../flags.ts";
export { pathArgument } from "../path_argument.ts";
export { quoted, shell } from "../shell_words.ts";
