"""Finds out from the source text what kind of loop a frame is waiting in."""

from __future__ import annotations

import ast
import os
import re
from functools import lru_cache
from io import FileIO
from types import FrameType

_SLEEP = re.compile(r"\bsleep\(")
_READ = re.compile(r"\b(?:stdin|readline|readuntil|input)\b")


@lru_cache(maxsize=None)
def _loops_in(path: str) -> list[ast.While]:
    if not os.path.isfile(path):
        return []
    with FileIO(path) as file:
        source = file.read()
    try:
        tree = ast.parse(source)
    except SyntaxError:
        # The file has been edited since the node started.
        return []
    return [node for node in ast.walk(tree) if isinstance(node, ast.While)]


def _covers(node: ast.AST, frame: FrameType) -> bool:
    return node.lineno <= frame.f_lineno <= node.end_lineno


def _loops_around(frame: FrameType) -> list[ast.While]:
    """Return the loops of a frame's own function that contain its line."""
    code = frame.f_code
    return [
        loop
        for loop in _loops_in(code.co_filename)
        if code.co_firstlineno <= loop.lineno and _covers(loop, frame)
    ]


def is_in_timer(frame: FrameType) -> bool:
    """Check whether a frame is working in a loop that is paced by a sleep.

    The first line of a loop does not count, because a worker waits there for work.
    """
    return any(
        frame.f_lineno > loop.body[0].lineno
        and any(
            isinstance(statement, ast.Expr) and _SLEEP.search(ast.unparse(statement))
            for statement in loop.body
        )
        for loop in _loops_around(frame)
    )


def is_in_main_loop(frame: FrameType) -> bool:
    """Check whether a frame is in a loop that awaits input, but not at that read."""
    reads = [
        node
        for loop in _loops_around(frame)
        for node in ast.walk(loop)
        if isinstance(node, ast.Await) and _READ.search(ast.unparse(node))
    ]
    return bool(reads) and not any(_covers(read, frame) for read in reads)
