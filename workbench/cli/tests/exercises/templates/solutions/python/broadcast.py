#!/usr/bin/env python3
"""Solves stage 3c, to test the library's timers, RPCs and timeouts."""

from collections import defaultdict

from maelstrom import Message, Node

RESEND_SECONDS = 0.5

node = Node()
values: set[int] = set()
unacknowledged: dict[str, set[int]] = defaultdict(set)


@node.on("topology")
def handle_topology(request: Message) -> None:
    node.reply(request)


@node.on("broadcast")
async def handle_broadcast(request: Message) -> None:
    values.add(request.body["message"])
    for peer in node.peers:
        unacknowledged[peer].add(request.body["message"])
    node.reply(request)


@node.on("gossip")
async def handle_gossip(request: Message) -> None:
    values.update(request.body["values"])
    node.reply(request)


@node.on("read")
async def handle_read(request: Message) -> None:
    node.reply(request, {"messages": sorted(values)})


@node.every(RESEND_SECONDS)
async def resend() -> None:
    for peer in node.peers:
        if unacknowledged[peer]:
            node.spawn(gossip(peer, sorted(unacknowledged[peer])))


async def gossip(peer: str, batch: list[int]) -> None:
    await node.rpc(peer, {"type": "gossip", "values": batch})
    unacknowledged[peer].difference_update(batch)


node.run()
