"""Ways of looking at an object that the probe modules share."""

import copy
import inspect
import pickle
import weakref


def attempt(function, /, *args, **kwargs):
    """Return the result or the error's type, so that one error hides no other."""
    try:
        return function(*args, **kwargs)
    except Exception as error:
        return type(error).__name__


def names(classes):
    return [f"{cls.__module__}.{cls.__qualname__}" for cls in classes]


def pickled(value):
    return pickle.loads(pickle.dumps(value))


def copies(value):
    """Say what copying, pickling and a weak reference make of a value."""

    def outcome(operation):
        result = operation(value)
        return "same" if result is value else type(result).__name__

    operations = {
        "copy": copy.copy,
        "deepcopy": copy.deepcopy,
        "pickle": pickled,
        "weakref": lambda target: weakref.ref(target)(),
    }
    return {name: attempt(outcome, each) for name, each in operations.items()}


def tag(value):
    """Set an attribute and remove it again."""
    value.probe_tag = 1
    del value.probe_tag
    return "writable"


def subclass(base):
    class Child(base):
        pass

    return Child


def profile(function):
    """Describe a callable as decorators, serializers and mocks see it."""
    holder = type("Holder", (), {"function": function})
    return {
        "type": type(function).__name__,
        "module": getattr(function, "__module__", None),
        "qualname": getattr(function, "__qualname__", None),
        "is_builtin": inspect.isbuiltin(function),
        "binds": holder().function is not function,
        "tag": isinstance(function, type) or attempt(tag, function),
        **copies(function),
    }


def survey(function, /, *bad_args, **bad_kwargs):
    """Give the error for some wrong arguments, then the callable's profile."""
    return attempt(function, *bad_args, **bad_kwargs), profile(function)
