/**
 * Defines `global`, which the command-line parsing library expects and browsers lack. Import this module first.
 *
 * @module
 */
Object.assign(globalThis, { global: globalThis });
