"""Derives random numbers, UUIDs and the process ID from the node's seed."""

from __future__ import annotations

import os
import random
from types import ModuleType

from .patching import after_import, replace, replace_methods

_CORES = 2
_MAC_ADDRESS = 0x0242AC110002

_source = random.Random(0)
_real_seed = random.Random.seed
_real_getrandom = getattr(os, "getrandom", None)
_pid = 0


def start(seed: str, pid: int) -> None:
    """Replace all random state that the node has inherited from the server."""
    global _pid
    _pid = pid
    _source.seed(f"{seed}/entropy")
    random.seed()


def _seed(self: random.Random, a: object = None, version: int = 2) -> None:
    _real_seed(self, _source.getrandbits(128) if a is None else a, version)


def _getrandom(size: int, flags: int = 0) -> bytes:
    return _source.randbytes(len(_real_getrandom(size, flags)))


def _patch_uuid(uuid: ModuleType) -> None:
    # Without the system's library, `uuid1` uses `time` and `random`.
    uuid._generate_time_safe = None
    uuid._node = _MAC_ADDRESS


def install() -> None:
    replace(
        os,
        urandom=_source.randbytes,
        getrandom=_getrandom,
        getpid=lambda: _pid,
        getppid=lambda: 1,
        cpu_count=lambda: _CORES,
        process_cpu_count=lambda: _CORES,
        sched_getaffinity=lambda pid: set(range(_CORES)),
    )
    random._urandom = os.urandom
    replace_methods(random.Random, seed=_seed)
    random.seed = random._inst.seed
    after_import("uuid", _patch_uuid)
    after_import("_ssl", lambda ssl: replace(ssl, RAND_bytes=os.urandom))
