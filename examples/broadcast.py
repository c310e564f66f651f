#!/usr/bin/env python3
import json
import sys

node_id, peers, messages = None, [], []


def send(dest, body):
    line = json.dumps({"src": node_id, "dest": dest, "body": body})
    print(line, flush=True)


for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        node_id = body["node_id"]
        peers = [peer for peer in body["node_ids"] if peer != node_id]
    elif body["type"] == "broadcast":
        messages.append(body["message"])
        for peer in peers:
            send(peer, {"type": "value", "message": body["message"]})
    elif body["type"] == "value":  # from a peer, which expects no reply
        messages.append(body["message"])
        continue
    elif body["type"] == "read":
        reply["messages"] = messages
    elif body["type"] != "topology":
        reply.update(type="error", code=10, text="no " + body["type"])
    send(src, reply)
