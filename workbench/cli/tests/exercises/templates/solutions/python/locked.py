#!/usr/bin/env python3
"""Solves stages 2, 3a, 6a and 7a with a thread per request and one lock."""

import json
import sys
import threading

lock = threading.Lock()
output_lock = threading.Lock()
state = {}


def load(key, default=None):
    value = state.get(key, default)
    # gap
    return value


def respond(node, body):
    kind, key = body["type"], body.get("key")
    if kind == "generate":
        state["count"] = load("count", 0) + 1
        return {"id": [node, state["count"]]}
    if kind == "txn":
        for step in body["txn"]:
            if step[0] == "r":
                step[2] = load(step[1])
            else:
                state[step[1]] = step[2]
                # gap
        return {"txn": body["txn"]}
    if kind == "read":
        return {"messages": load("values", [])} if key is None else {"value": load(key)}
    if kind == "broadcast":
        state["values"] = [*load("values", []), body["message"]]
    elif kind == "write":
        state[key] = body["value"]
    elif kind == "cas":
        if load(key) != body["from"]:
            return {"type": "error", "code": 22}
        state[key] = body["to"]
    return {}


def serve(request):
    node, body = request["dest"], request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    with lock:
        reply.update(respond(node, body))
    message = {"src": node, "dest": request["src"], "body": reply}
    with output_lock:
        print(json.dumps(message), flush=True)


for line in sys.stdin:
    threading.Thread(target=serve, args=[json.loads(line)]).start()
