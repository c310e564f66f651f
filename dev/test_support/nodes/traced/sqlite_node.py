"""A g-set node that keeps its elements in SQLite. It supports only one node.

Each argument before --data-dir is a pragma, such as journal_mode=WAL.
"""
import json
import os
import sqlite3
import sys

*pragmas, _, data = sys.argv[1:]

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "init":
        folder = os.path.join(data, body["node_id"])
        os.makedirs(folder, exist_ok=True)
        if "synchronous=EXTRA" in pragmas or "synchronous=FULL" in pragmas:
            # SQLite syncs its own folder, but not that folder's name.
            os.fsync(os.open(data, os.O_RDONLY))
        db = sqlite3.connect(os.path.join(folder, "set.db"), isolation_level=None)
        for pragma in pragmas:
            db.execute("PRAGMA " + pragma)
        assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        db.execute("CREATE TABLE IF NOT EXISTS elements (element, padding)")
    elif body["type"] == "add":
        # The padding makes a transaction span several pages.
        db.execute("INSERT INTO elements VALUES (?, ?)", (body["element"], "x" * 3000))
    else:
        reply["value"] = [row[0] for row in db.execute("SELECT element FROM elements")]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
