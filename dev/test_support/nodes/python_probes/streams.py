"""Probes of open() and the three standard streams, which must be pipes."""

# The probe strings use these imports.
# ruff: noqa: F401

import io
import logging
import os
import pathlib
import stat
import sys

from helpers import attempt, copies, survey, tag

KINDS = [io.TextIOBase, io.BufferedIOBase, io.RawIOBase]


def opened(file, *args, **kwargs):
    with open(file, *args, **kwargs) as stream:
        return type(stream), stream.mode, type(stream.name), copies(stream)


def nature(stream):
    return {
        "class": stream.__class__,
        "kinds": [isinstance(stream, kind) for kind in KINDS],
        "public": [name for name in dir(stream) if not name.startswith("_")],
        "tag": attempt(tag, stream),
        **copies(stream),
    }


def abilities(stream):
    queries = ["fileno", "isatty", "readable", "writable", "seekable", "tell"]
    answers = {query: attempt(getattr(stream, query)) for query in queries}
    return stream.name, stream.mode, stream.closed, answers


def settings(stream):
    return stream.encoding, stream.errors, stream.line_buffering, stream.write_through


PROBES = [
    "survey(open), open is io.open",
    "opened(__file__, encoding='utf-8'), opened(pathlib.Path(__file__), 'rb')",
    "opened(os.devnull, 'rb', buffering=0)",
    "attempt(open, None), attempt(open, ''), attempt(open, -1)",
    "attempt(open, __file__, 'rz'), attempt(open, __file__, 'rb', encoding='ascii')",
    "sys.stdin is sys.__stdin__, sys.stdout is sys.__stdout__",
    "sys.stderr is sys.__stderr__, logging.StreamHandler()",
    "[settings(stream) for stream in (sys.stdin, sys.stdout, sys.stderr)]",
    "[stat.S_ISFIFO(os.fstat(fd).st_mode) for fd in (0, 1, 2)]",
    "attempt(sys.stderr.write, b''), attempt(sys.stderr.buffer.write, '')",
    "attempt(sys.stderr.buffer.raw.write, ''), attempt(sys.stderr.read)",
    "attempt(sys.stdout.seek, 0), attempt(setattr, sys.stdout, 'encoding', 'ascii')",
]

for name in ["sys.stdin", "sys.stdout", "sys.stderr"]:
    for layer in [name, f"{name}.buffer", f"{name}.buffer.raw"]:
        PROBES.append(f"nature({layer}), abilities({layer})")
