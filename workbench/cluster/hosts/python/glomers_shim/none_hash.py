"""Gives `None` the constant hash that it has since Python 3.12.

In earlier versions, its address decides the order of a set of tuples that contain it.
"""

from __future__ import annotations

import gc
import sys
from importlib.util import find_spec

from .patching import edit_native_class

_HASH = 0xFCA86420
# The position of `tp_hash` among the words of a class, after the header of an object.
_SLOT = 13


class _Hashed:
    """A class whose `tp_hash` calls the attribute `__hash__`."""

    __hash__ = _HASH.__hash__


def _set_hash() -> None:
    loaded = set(sys.modules)
    from ctypes import c_void_p, sizeof

    def slot_of(owner: type) -> c_void_p:
        offset = object.__basicsize__ + _SLOT * sizeof(c_void_p)
        return c_void_p.from_address(id(owner) + offset)

    edit_native_class(type(None), __hash__=_Hashed.__hash__)
    slot_of(type(None)).value = slot_of(_Hashed).value
    # The guard must notice if the program imports them.
    for name in sys.modules.keys() - loaded:
        del sys.modules[name]


def _rehash_dictionaries() -> None:
    """Restore the dictionaries that already have a key with the old hash."""
    objects = gc.get_objects()
    # The collector does not track a dictionary that has only simple values.
    for table in objects + gc.get_referents(*objects):
        if type(table) is dict and not all(map(table.__contains__, table)):
            items = list(table.items())
            table.clear()
            table.update(items)


def install() -> bool:
    """Return whether the hash is now constant."""
    if sys.version_info >= (3, 12):
        return True
    if find_spec("_ctypes") is None:
        return False
    _set_hash()
    _rehash_dictionaries()
    return True
