"""Probes of user classes, their default hash, and the builtins behind them."""

# The probe strings use these imports.
# ruff: noqa: F401

import abc
import builtins
import collections.abc
import dataclasses
import enum
import pickle
import typing
import weakref

from helpers import attempt, copies, names, pickled, profile, subclass, survey

T = typing.TypeVar("T")


class Plain:
    pass


class Slotted:
    __slots__ = ("x",)


class Equal:
    def __eq__(self, other):
        return isinstance(other, Equal)


class Keyed(Equal):
    def __hash__(self):
        return 7


class Rehashed(Equal):
    __hash__ = object.__hash__


@dataclasses.dataclass
class Record:
    x: int = 1


@dataclasses.dataclass(frozen=True)
class Frozen:
    x: int = 1


class Recording(type):
    def __new__(mcls, name, bases, namespace, **options):
        cls = super().__new__(mcls, name, bases, namespace)
        cls.seen = (names(bases), list(namespace), options)
        return cls


class Recorded(metaclass=Recording, flavour="mint"):
    x = 1


class Registry:
    def __init_subclass__(cls):
        cls.seen = sorted(vars(cls))


class Shape(abc.ABC):
    @abc.abstractmethod
    def area(self): ...


class Colour(enum.Enum):
    RED = 1


class Level(Plain, enum.IntEnum):
    LOW = 3


@typing.runtime_checkable
class Closable(typing.Protocol):
    def close(self): ...


class Box(typing.Generic[T]):
    pass


class Pair(typing.NamedTuple):
    left: int
    right: int


def mixed(first, second):
    class Mixed(first, second):
        pass

    return Mixed


def record(**options):
    @dataclasses.dataclass(**options)
    class Made:
        x: int = 1

    return Made


def hash_owner(cls):
    return next(base.__name__ for base in cls.__mro__ if "__hash__" in vars(base))


def layout(cls):
    return names(cls.__bases__), names(cls.__mro__), sorted(vars(cls)), hash_owner(cls)


def after_hashing(value):
    hash(value)
    return value


def hash_survives_class_change():
    value = Plain()
    before = hash(value)
    value.__class__ = subclass(Plain)
    return hash(value) == before


def is_freed_after_hashing():
    reference = weakref.ref(after_hashing(Plain()))
    return reference() is None


PROBES = [
    "profile(id), repr(id)",
    "survey(builtins.__build_class__, 1, 'Name')",
    "Plain.__hash__ is object.__hash__",
    "attempt(Plain, 1), attempt(Plain().__hash__, 1)",
    "dir(after_hashing(Plain())), vars(after_hashing(Plain()))",
    "copies(after_hashing(Plain())), pickle.dumps(after_hashing(Plain()), 2)",
    "[hash(value) == object.__hash__(value) for value in (Plain(), Slotted())]",
    "hash_survives_class_change(), is_freed_after_hashing()",
    "Slotted.__slots__, Slotted.__basicsize__, copies(after_hashing(Slotted()))",
    "setattr(Slotted(), 'y', 1)",
    "attempt(hash, Equal()), hash(Keyed()), len({Rehashed(), Rehashed()})",
    "[issubclass(c, collections.abc.Hashable) for c in (Plain, Equal, Record)]",
    "attempt(hash, Record()), dataclasses.asdict(pickled(Record()))",
    "hash(Frozen()) == hash((1,)), attempt(setattr, Frozen(), 'x', 2)",
    "hash(record(unsafe_hash=True)()) == hash((1,))",
    "layout(record(eq=False))",
    "layout(record(slots=True, frozen=True))",
    "Recorded.seen, subclass(Registry).seen",
    "layout(Shape), attempt(Shape)",
    "hash(Colour.RED) == hash('RED'), copies(Colour.RED), hash_owner(Level)",
    "layout(Closable), isinstance(Plain(), Closable)",
    "Box[int], Box.__orig_bases__, vars(after_hashing(Box[int]()))",
    "hash(Pair(1, 2)) == hash((1, 2)), names(Pair.__mro__)",
    "Plain | None",
    "hasattr(Plain(), '__slots__')",
    "[hash(None) == None.__hash__(), {None: 1}[None], None in {None, 1}]",
    "hash(mixed(Plain, str)('a')) == hash('a'), hash(mixed(Plain, int)(5)) == 5",
    "mixed(object, Plain)",
]

for name in ["Plain", "Slotted", "Record", "Box"]:
    PROBES.append(f"layout({name})")

for base in ["str", "int", "Exception", "Keyed", "collections.abc.Mapping"]:
    PROBES.append(f"layout(mixed(Plain, {base}))")
