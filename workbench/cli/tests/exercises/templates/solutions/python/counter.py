#!/usr/bin/env python3
"""Solves stage 4, to test the library's key-value client and error codes."""

import itertools

from maelstrom import KV, ErrorCode, Message, Node, RPCError

node = Node()
kv = KV(node, "seq-kv")
barriers = itertools.count()


async def read_total() -> int:
    try:
        return await kv.read("total")
    except RPCError as error:
        if error.code != ErrorCode.KEY_DOES_NOT_EXIST:
            raise
        return 0


@node.on("add")
async def handle_add(request: Message) -> None:
    while True:
        total = await read_total()
        new_total = total + request.body["delta"]
        try:
            await kv.cas("total", total, new_total, create_if_not_exists=True)
            break
        except RPCError as error:
            if error.code != ErrorCode.PRECONDITION_FAILED:
                raise
    node.reply(request)


@node.on("read")
async def handle_read(request: Message) -> None:
    # Writing a new value prevents the next read from being stale.
    await kv.write(node.id, next(barriers))
    node.reply(request, {"value": await read_total()})


node.run()
