"""Probes of clocks, dates, randomness, process facts and selectors."""

# The probe strings use these imports.
# ruff: noqa: F401

import datetime
import os
import pickle
import random
import select
import selectors
import time
import uuid

from helpers import attempt, copies, names, subclass, survey, tag

MOMENT = (2001, 2, 3, 4, 5, 6, 5, 34, 0)
CLOCKS = ["time", "monotonic", "perf_counter", "process_time", "thread_time"]


def seeded(seed, **options):
    generator = random.Random(0)
    generator.seed(seed, **options)
    return generator


def reseeded_globally(seed):
    state = random.getstate()
    try:
        random.seed(seed)
        return random.getstate() == random.Random(seed).getstate()
    finally:
        random.setstate(state)


def selector(inspector):
    with selectors.DefaultSelector() as chosen:
        return inspector(chosen)


PROBES = [
    "[type(getattr(time, c + unit)()) for c in CLOCKS for unit in ('', '_ns')]",
    "survey(time.clock_gettime, 'x'), attempt(time.clock_gettime, 9999)",
    "survey(time.clock_gettime_ns, 'x'), attempt(time.clock_gettime_ns, 9999)",
    "survey(time.sleep, 'x')",
    "[attempt(time.sleep, delay) for delay in (0, -1, None, float('nan'))]",
    "time.gmtime(0), type(time.localtime(None)), time.ctime(0) == time.ctime(0.5)",
    "time.asctime(MOMENT), time.strftime('%Y-%j', MOMENT)",
    "attempt(time.strftime, '%Y', None), attempt(time.asctime, None)",
    "names(datetime.datetime.__mro__), attempt(tag, datetime.datetime)",
    "type(datetime.datetime.now()) is datetime.datetime, copies(datetime.date.today())",
    "datetime.datetime.now(tz=datetime.timezone.utc).tzinfo",
    "[type(getattr(subclass(datetime.datetime), m)()) for m in ('now', 'utcnow')]",
    "type(subclass(datetime.date).today()), type(datetime.datetime.today())",
    "datetime.datetime(2001, 2, 3), pickle.dumps(datetime.date(2001, 2, 3), 2)",
    "survey(os.urandom, -1), attempt(os.urandom, 1.5), len(os.urandom(3))",
    "survey(os.getrandom, -1), len(os.getrandom(size=3, flags=0))",
    "survey(os.read, -1, 1), attempt(os.read, 'x', 1)",
    "survey(os.write, -1, b''), attempt(os.write, -1, 'text')",
    "survey(os._exit)",
    "survey(random.seed, 1, 2, 3), type(random.seed.__self__)",
    "survey(random.Random.seed), attempt(seeded, [])",
    "reseeded_globally(1), seeded('a', version=1).getstate() == seeded('a').getstate()",
    "copies(seeded(None)), vars(seeded(None))",
    "survey(uuid.uuid1, 1, 2, 3)",
    "[(u.version, u.node, u.clock_seq) for u in [uuid.uuid1(node=1, clock_seq=2)]]",
    "survey(select.select, [], [])",
    "[attempt(select.select, [], [], [], timeout) for timeout in (0, -1, 'x')]",
    "[attempt(select.select, fds, [], [], 0) for fds in (1, ['x'], [-1])]",
    "survey(select.poll, 1)",
    "select.poll(), copies(select.poll()), select.poll().poll(0)",
    "attempt(select.poll().register, 'x'), attempt(select.poll().unregister, 99)",
    "attempt(selectors.DefaultSelector, 1), copies(selectors.DefaultSelector)",
    "issubclass(subclass(selectors.DefaultSelector), selectors.BaseSelector)",
    "selector(lambda s: (s.select(0), dict(s.get_map()), attempt(s.register, -1, 1)))",
]

for name in ["datetime.now", "datetime.utcnow", "date.today"]:
    method = f"datetime.{name}"
    PROBES.append(f"attempt({method}, 1), {method}.__qualname__")
    PROBES.append(f"type(pickle.loads(pickle.dumps({method}))())")

for clock in CLOCKS:
    PROBES.append(f"survey(time.{clock}, 1)")
    PROBES.append(f"survey(time.{clock}_ns, 1)")

for name in ["gmtime", "localtime", "ctime", "asctime", "strftime"]:
    PROBES.append(f"survey(time.{name}, [])")

for name in ["getpid", "getppid", "cpu_count"]:
    PROBES.append(f"survey(os.{name}, 1), type(os.{name}())")
