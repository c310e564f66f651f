#!/usr/bin/env python3
"""A unique-ids node. The first argument is its style of concurrency.

The second argument is an expression for an ID, which may use `src` and `count`.
"""

import asyncio
import concurrent.futures
import dataclasses
import importlib
import itertools
import json
import logging
import queue
import select
import sys
import threading
import time

style, expression = sys.argv[1:]
counter = itertools.count()


class Modules(dict):
    def __missing__(self, name):
        if name in globals() or hasattr(__builtins__, name):
            raise KeyError(name)
        return importlib.import_module(name)


class Plain:
    def __init__(self, number):
        self.number = number


@dataclasses.dataclass(frozen=True)
class Frozen:
    number: int


def reply_to(line):
    message = json.loads(line)
    src, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        names = Modules(src=src, count=next(counter))
        reply["id"] = str(eval(expression, globals(), names))
    logging.warning("replying to %s", message["src"])
    return json.dumps({"src": src, "dest": message["src"], "body": reply}) + "\n"


def answer(line):
    print(reply_to(line), end="", flush=True)


def loop():
    while True:
        answer(input())


def polling():
    with open(0, "rb", buffering=0) as stdin:
        while True:
            if select.select([stdin], [], [], 0)[0]:
                answer(stdin.readline())


def timed_polling():
    with open(0, "rb", buffering=0) as stdin:
        while time.monotonic() >= 0:
            if select.select([stdin], [], [], 0)[0]:
                answer(stdin.readline())


def threads():
    lines = queue.SimpleQueue()

    def read():
        for line in sys.stdin:
            threading.Timer(0.01, lines.put, [line]).start()

    def work():
        while True:
            line = lines.get()
            sleeper = threading.Thread(target=time.sleep, args=[0.01])
            sleeper.start()
            sleeper.join()
            answer(line)

    for target in read, work, work:
        threading.Thread(target=target).start()


def pool():
    with concurrent.futures.ThreadPoolExecutor() as executor:
        for line in sys.stdin.buffer:
            executor.submit(answer, line)


async def pipes():
    events = asyncio.get_running_loop()
    reader = asyncio.StreamReader()
    protocol = asyncio.StreamReaderProtocol(reader)
    await events.connect_read_pipe(lambda: protocol, sys.stdin)
    writer, _ = await events.connect_write_pipe(asyncio.Protocol, sys.stdout)
    async for line in reader:
        tasks = [asyncio.create_task(asyncio.sleep(0, n / 1000)) for n in range(9)]
        done, _ = await asyncio.wait(tasks)
        await asyncio.sleep(done.pop().result())
        writer.write(reply_to(line).encode())


async def executor():
    while line := await asyncio.to_thread(sys.stdin.readline):
        answer(line)


if coroutine := globals()[style]():
    asyncio.run(coroutine)
