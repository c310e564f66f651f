#!/usr/bin/env python3
"""Polls stdin without a timeout, and records its UUIDs in a temporary file."""
import json
import os
import select
import sys
import tempfile
import uuid

log = tempfile.TemporaryFile()
unread = b""
while True:
    if not select.select([0], [], [], 0)[0]:
        continue
    chunk = os.read(0, 65536)
    if not chunk:
        sys.exit()
    *lines, unread = (unread + chunk).split(b"\n")
    for message in map(json.loads, lines):
        body = message["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "generate":
            reply["id"] = str(uuid.uuid4())
            log.write(reply["id"].encode())
        envelope = {"src": message["dest"], "dest": message["src"], "body": reply}
        print(json.dumps(envelope), flush=True)
