/**
 * Defines `global`, which the command-line parsing library expects but browsers
 * do not provide. Import this module before any module that uses that library.
 *
 * @module
 */
Object.assign(globalThis, { global: globalThis });
