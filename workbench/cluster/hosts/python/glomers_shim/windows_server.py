"""Takes the place of the fork server on Windows, with one interpreter per node.

Its arguments are the name of the pipe to create and the command to repeat.
"""

# cspell:ignore winapi msvcrt osfhandle winerror

import _winapi
import msvcrt
import os
import struct
import subprocess
import sys

# The kind of frame that channel.py calls EXITED.
_EXITED = 4
_BUFFER_BYTES = 65536


def _accept(name: str) -> int:
    """Create a named pipe, and return its descriptor once it has been opened."""
    sizes = _BUFFER_BYTES, _BUFFER_BYTES
    access = _winapi.PIPE_ACCESS_DUPLEX
    handle = _winapi.CreateNamedPipe(name, access, 0, 1, *sizes, 0, _winapi.NULL)
    try:
        _winapi.ConnectNamedPipe(handle, False)
    except OSError as error:
        if error.winerror != _winapi.ERROR_PIPE_CONNECTED:
            raise
    return msvcrt.open_osfhandle(handle, os.O_BINARY)


def _serve(name: str, *command: str) -> None:
    pipe = _accept(name)
    with open("errors", "wb") as errors:
        while True:
            code = subprocess.call(command, stdin=pipe, stdout=pipe, stderr=errors)
            # Only the shim itself can write to this file.
            if code and os.path.getsize("errors"):
                return
            # The simulator expects a wait status, as POSIX encodes it.
            status = b"%d" % (min(code, 255) << 8)
            # This raises an error, and so ends the server, once the pipe is closed.
            os.write(pipe, struct.pack("<BI", _EXITED, len(status)) + status)


_serve(*sys.argv[1:])
