"""Lists the threads and tasks that hold up a request, and where they wait."""

from __future__ import annotations

import json
import os
import sys
from types import FrameType

_LIBRARIES = (os.path.dirname(os.__file__), os.path.dirname(__file__), "<")
_LOCK = "a lock"
_ROOM = "room in a queue"

# What a call of a library function waits for, by the name of that function.
_REASONS = {
    **dict.fromkeys(("acquire", "__aenter__", "__enter__"), _LOCK),
    **dict.fromkeys(("rpc", "read", "write", "cas"), "a reply"),
    **dict.fromkeys(("sleep", "_sleep"), "a sleep to end"),
    "put": _ROOM,
    "get": "a queue",
    "wait": "an event",
    "_join": "a thread",
}


def _is_own(frame: FrameType) -> bool:
    path = frame.f_code.co_filename
    is_foreign = path.startswith(_LIBRARIES) or "-packages" in path
    return not is_foreign and os.path.basename(path) != "maelstrom.py"


def _has_request(frame: FrameType) -> bool:
    """Check whether a function was called with a message, or with its body."""
    code = frame.f_code
    for name in code.co_varnames[: code.co_argcount]:
        value = frame.f_locals.get(name)
        if isinstance(value, str) and '"msg_id"' in value:
            return True
        if isinstance(value, tuple):
            fields = dict(zip(getattr(value, "_fields", ()), value))
        else:
            # A property could run the program's code, so only stored fields are read.
            fields = (
                value if isinstance(value, dict) else getattr(value, "__dict__", {})
            )
        body = fields.get("body", fields)
        if isinstance(body, dict) and "msg_id" in body and "type" in body:
            return True
    return False


def _describe(stack: list[FrameType]) -> dict | None:
    """Describe a stack whose innermost frame comes first, unless it is an idle loop."""
    own = [frame for frame in stack if _is_own(frame)]
    if not own:
        return None
    callees = [frame.f_code.co_name for frame in stack[: stack.index(own[0])]]
    if "_read" in callees or "run_forever" in callees:
        return None
    reason = _REASONS.get(callees[-1] if callees else "", "a future")
    is_background = not any(map(_has_request, stack))
    if is_background and reason not in (_LOCK, _ROOM):
        return None
    frames = [{"file": f.f_code.co_filename, "line": f.f_lineno} for f in own]
    return {"waitsFor": reason, "isBackground": is_background, "frames": frames}


def find_waits() -> bytes:
    """Return the waits of the threads and of asyncio's tasks as JSON."""
    stacks: list[list[FrameType]] = []
    for frame in sys._current_frames().values():
        stacks.append([])
        while frame:
            stacks[-1].append(frame)
            frame = frame.f_back
    loops = [
        f.f_locals["self"]
        for s in stacks
        for f in s
        if f.f_code.co_name == "run_forever"
    ]
    tasks = [
        task for loop in set(loops) for task in sys.modules["asyncio"].all_tasks(loop)
    ]
    for task in sorted(tasks, key=lambda task: task.get_name()):
        stacks.append([])
        coroutine = task.get_coro()
        while frame := getattr(coroutine, "cr_frame", None):
            stacks[-1].insert(0, frame)
            coroutine = coroutine.cr_await
    return json.dumps([wait for wait in map(_describe, stacks) if wait]).encode()
