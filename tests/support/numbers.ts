/**
 * JSON numbers that a node must accept, and those that a double would change.
 *
 * @module
 */
import { parseMessage } from "@glomers/maelstrom";

export const accepted = [
  "0.1",
  "1.0",
  "1e3",
  "1E+3",
  "1.50",
  "-0.0",
  "0e-400",
  "5e-324",
  "0.30000000000000004",
  "9007199254740992.0",
  "9007199254740993",
  "1.7976931348623157e308",
  "1.000000000000000000000000",
  "1e-0001",
];
export const refused = [
  "1e-400",
  "-1E-400",
  "3e-324",
  "1.23456789e-320",
  "1e400",
  "9007199254740993.0",
  "9007199254740993e0",
  "90071992.54740993e8",
  "0.12345678901234567890123",
  "0.10000000000000001",
  "1.0000000000000000001",
  `0.${"0".repeat(400)}1`,
];

/** Returns the value that a node receives, at some offset within the line. */
export function receive(number: string, padding = 0): unknown {
  const body = `{"type":"echo","echo":${" ".repeat(padding)}${number}}`;
  return parseMessage(`{"src":"c1","dest":"n0","body":${body}}`).body.echo;
}
