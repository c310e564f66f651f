#!/usr/bin/env python3
"""An echo node with one of the behaviors of ../behaviors.ts."""

import json
import os
import sys
import threading
import time

BEHAVIOR = "correct"
RECORD = b"one record"


def throw():
    raise RuntimeError("planted")


def throw_in_thread():
    thread = threading.Thread(target=throw)
    thread.start()
    thread.join()


def fail_request():
    throw_in_thread()
    return {"type": "error", "code": 13, "text": "planted"}


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def open_state():
    if os.path.exists("data/n0/state"):
        with open("data/n0/state", "rb") as file:
            if file.read() != RECORD or BEHAVIOR == "stop-on-intact-disk":
                sys.exit("planted")
        return
    os.makedirs("data/n0", exist_ok=True)
    with open("data/n0/new", "wb") as file:
        file.write(RECORD)
    sync("data/n0/new")
    os.rename("data/n0/new", "data/n0/state")
    sync("data/n0")
    sync("data")


def handle_init():
    if BEHAVIOR.endswith("-disk"):
        open_state()
    return fail_request() if BEHAVIOR == "throw-on-init" else {"type": "init_ok"}


def handle_echo(echo, number):
    if BEHAVIOR == "exit":
        sys.exit(0)
    if BEHAVIOR == "hang":
        time.sleep(3600)
    if BEHAVIOR == "print-garbage":
        print("planted")
    if BEHAVIOR == "throw-in-background":
        throw_in_thread()
    if BEHAVIOR == "break-invariant":
        state = json.dumps({"planted": number})
        print("reveal state: decided", state, file=sys.stderr, flush=True)
    if BEHAVIOR == "throw-on-request":
        return fail_request()
    return {"type": "echo_ok", "echo": echo}


if BEHAVIOR == "throw-on-load":
    throw()

for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    request = message["body"]
    is_init = request["type"] == "init"
    body = handle_init() if is_init else handle_echo(request["echo"], number)
    body["in_reply_to"] = request["msg_id"]
    print(
        json.dumps({"src": message["dest"], "dest": message["src"], "body": body}),
        flush=BEHAVIOR != "never-flush",
    )
