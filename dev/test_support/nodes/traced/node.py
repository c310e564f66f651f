"""A broadcast and unique-ids node that handles each message in its own thread.

The argument "no-retry" or "race" plants a bug.
"""
import contextlib
import json
import secrets
import sys
import threading
import time

RETRY_SECONDS = 0.5

bug = sys.argv[1] if len(sys.argv) > 1 else None
incarnation = secrets.token_hex(8)
output_lock = threading.Lock()
state_lock = threading.Lock()
node_id = None
peers = []
values = set()
unacknowledged = set()  # Pairs of a peer and a value.
counter = 0


def send(dest, body):
    with output_lock:
        print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def next_id():
    global counter
    with contextlib.nullcontext() if bug == "race" else state_lock:
        number = counter
        print(f"generating ID {number}", file=sys.stderr)
        counter = number + 1
    return f"{node_id}-{incarnation}-{number}"


def retry():
    while True:
        time.sleep(RETRY_SECONDS)
        with state_lock:
            for peer, value in sorted(unacknowledged):
                send(peer, {"type": "gossip", "message": value})


def handle(src, body):
    global node_id, peers
    kind = body["type"]
    value = body.get("message")
    reply = {"type": f"{kind}_ok", "in_reply_to": body.get("msg_id")}
    if kind == "generate":
        send(src, {**reply, "id": next_id()})
        return
    with state_lock:
        if kind == "init":
            node_id = body["node_id"]
            peers = [peer for peer in body["node_ids"] if peer != node_id]
        elif kind == "broadcast":
            values.add(value)
            for peer in peers:
                unacknowledged.add((peer, value))
                send(peer, {"type": "gossip", "message": value})
        elif kind == "gossip":
            values.add(value)
            reply = {"type": "gossip_ok", "message": value}
        elif kind == "gossip_ok":
            unacknowledged.discard((src, value))
            return
        elif kind == "read":
            reply["messages"] = list(values)
    send(src, reply)


if bug != "no-retry":
    threading.Thread(target=retry, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    threading.Thread(target=handle, args=(message["src"], message["body"])).start()
