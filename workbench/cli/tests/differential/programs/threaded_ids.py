#!/usr/bin/env python3
"""Answers each request in a thread. With --racy, it counts without a lock."""
import contextlib
import json
import sys
import threading
import time

output = threading.Lock()
counting = contextlib.nullcontext() if "--racy" in sys.argv else threading.Lock()
last_id = 0


def handle(message):
    global last_id
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        with counting:
            next_id = last_id + 1
            time.sleep(0.05)
            last_id = next_id
        reply["id"] = [message["dest"], next_id]
    line = json.dumps({"src": message["dest"], "dest": message["src"], "body": reply})
    with output:
        print(line, flush=True)


for line in sys.stdin:
    threading.Thread(target=handle, args=(json.loads(line),)).start()
