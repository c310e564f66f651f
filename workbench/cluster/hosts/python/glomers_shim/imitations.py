"""Makes the shim's functions and classes pass for the ones that they replace.

Otherwise a program could pass here and crash on CPython, or the reverse.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from types import BuiltinFunctionType

_NAMES = ("__module__", "__name__", "__qualname__", "__doc__")
_IS_SUBCLASSABLE = 1 << 10  # Py_TPFLAGS_BASETYPE


class BuiltIn(partial):
    """A function that takes the place of a built-in one."""

    __class__ = BuiltinFunctionType

    def __new__(cls, function: Callable, real: Callable) -> BuiltIn:
        self = super().__new__(cls, function)
        vars(self).update({name: getattr(real, name) for name in _NAMES}, _real=real)
        return self

    def __get__(self, instance: object, owner: type | None = None) -> BuiltIn:
        return self  # A built-in function does not become a method in a class.

    def __getattr__(self, name: str) -> object:
        return getattr(self._real, name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._real, name, value)

    def __reduce__(self) -> str:
        return self.__qualname__

    def __repr__(self) -> str:
        return repr(self._real)


# Error messages give this name.
BuiltIn.__name__ = BuiltinFunctionType.__name__


def names_of(real: type) -> dict[str, object]:
    """Return the attributes that give a class the name of another."""
    return {name: getattr(real, name) for name in _NAMES if name != "__name__"}


def refuse_copy(self: object, protocol: int) -> None:
    """Act as the `__reduce_ex__` of an object that cannot be copied or pickled."""
    kind = self.__class__
    raise TypeError(f"cannot pickle '{kind.__module__}.{kind.__name__}' object")


def imitate(real: type, model: type) -> type:
    """Return a class with the methods of `model` and the limits of a native class.

    Its instances take no new attributes, and cannot be copied or pickled.
    """

    def refuse_subclass(cls: type) -> None:
        name = f"{real.__module__}.{real.__name__}"
        raise TypeError(f"type '{name}' is not an acceptable base type")

    members = {**vars(model), **names_of(real), "__reduce_ex__": refuse_copy}
    del members["__dict__"], members["__weakref__"]
    if not real.__flags__ & _IS_SUBCLASSABLE:
        members["__init_subclass__"] = classmethod(refuse_subclass)
    fields = [*vars(model()), *(["__weakref__"] if real.__weakrefoffset__ else [])]
    imitation = type(real.__name__, (), {**members, "__slots__": fields})
    del imitation.__slots__
    return imitation
