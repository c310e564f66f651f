/**
 * The source of a small node in Python.
 *
 * @module
 */

/** Returns a Python echo node that replies with the given expression. */
export const pythonNode = (answer: string): string =>
  `#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = ${answer}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
`;
