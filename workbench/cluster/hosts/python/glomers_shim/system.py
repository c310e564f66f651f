"""The parts of the shim that differ between Windows and other systems."""

from __future__ import annotations

import os
import sys
from select import select
from types import ModuleType

if sys.platform == "win32":
    # The folder of the standard native modules.
    EXTENSIONS = "\\DLLs\\"

    def fork() -> int:
        """Act as the child, because windows_server.py starts each node anew."""
        return 0

    def limit_cpu_time(_seconds: float) -> None:
        """Leave a busy loop to the pool's limit, because there is no such timer."""

    def is_stdin_blocking() -> bool:
        """Return True, because most versions cannot change a pipe's mode."""
        return True

    def await_delivery(socket: object) -> None:
        """Wait for a wakeup, because a socket pair is a TCP connection here."""
        select([socket], [], [], 1)

    def adapt_event_loops(asyncio: ModuleType) -> None:
        """Make event loops wait in the shim, and keep time as exactly as on Linux."""
        # A loop runs its timers early by the resolution of the real clock.
        resolution = property(lambda _loop: 1e-9, lambda _loop, _real: None)
        asyncio.BaseEventLoop._clock_resolution = resolution
        loop = asyncio.SelectorEventLoop
        policy = getattr(asyncio.events, "_get_event_loop_policy", None)
        type((policy or asyncio.get_event_loop_policy)())._loop_factory = loop
        asyncio.ProactorEventLoop = asyncio.EventLoop = loop

else:
    from _signal import ITIMER_PROF, setitimer
    from functools import partial

    EXTENSIONS = "/lib-dynload/"
    fork = os.fork
    limit_cpu_time = partial(setitimer, ITIMER_PROF)
    is_stdin_blocking = partial(os.get_blocking, 0)

    def await_delivery(socket: object) -> None:
        """Do nothing, because a socket pair delivers at once."""

    def adapt_event_loops(asyncio: ModuleType) -> None:
        """Do nothing, because the default event loop needs no change."""
