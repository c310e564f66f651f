/**
 * The conditions under which a sentence about simultaneous messages is true.
 *
 * @module
 */
import {
  positionOf,
  replyTo,
  type SentenceRule,
  type Statement,
} from "./statement.ts";

const areSimultaneous = ({ named, entry }: Statement, node: string): boolean =>
  named[0] !== named[1] &&
  named.every(({ dest, delivered }) =>
    dest === node && delivered[0] === entry.at
  );

export const OVERLAP_RULES: readonly SentenceRule[] = [
  [/^(\S+) received MESSAGE and MESSAGE at once$/, areSimultaneous],
  [
    /^Two requests overlapped: (\S+) received MESSAGE and MESSAGE at once, before it had answered either$/,
    (statement, node) => {
      const lastArrival = Math.max(
        ...statement.named.map((request) =>
          positionOf(statement, "recv", request)
        ),
      );
      return areSimultaneous(statement, node) &&
        statement.named.every((request) =>
          request.body.msg_id !== undefined &&
          positionOf(statement, "send", replyTo(statement, request)) >
            lastArrival
        );
    },
  ],
];
