#!/usr/bin/env python3
"""An echo node that first prints the result of every probe to stderr."""

import json
import re
import sys
import warnings

import classes
import functions
import streams
import threads
from helpers import attempt

warnings.simplefilter("ignore")
for module in classes, functions, streams, threads:
    for expression in module.PROBES:
        result = repr(attempt(eval, expression, vars(module)))
        result = re.sub(r"\b0x[0-9a-fA-F]+", "0x?", result)
        print(f"probe: {expression} -> {result}", file=sys.stderr)

for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    message = {"src": request["dest"], "dest": request["src"], "body": reply}
    print(json.dumps(message), flush=True)
