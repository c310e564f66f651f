import contextlib, inspect, itertools, json, sys, threading, time, traceback


class Refused(Exception):
    """The database guarantees that the operation had no effect."""


class Transaction:
    """The steps of one transaction, for the model rw-register."""

    def __init__(self, versions, on_rollback=lambda writes: None):
        self.steps, self.versions, self.on_rollback = [], versions, on_rollback

    def read(self, key, version):
        """Notes the version that a read found, or None for a missing row."""
        self.steps.append(["r", key, version])

    def search(self, keys, found):
        """Notes a read of every key that could match. found maps keys to versions."""
        keys, found = list(keys), dict(found)
        if outside := found.keys() - set(keys):
            raise ValueError(f"the search found keys outside its range: {outside}")
        for key in keys:
            self.read(key, found.get(key))

    def write(self, key):
        """Returns a new version to store. Call this before you send the write."""
        version = next(self.versions)
        self.steps.append(["w", key, version])
        return version

    def delete(self, key):
        """Notes a delete. Call this before you send it."""
        self.steps.append(["w", key, None])

    def unchanged(self, key):
        """Takes back the write or delete just noted, because it changed no row."""
        if not self.steps or self.steps[-1][:2] != ["w", key]:
            raise ValueError(f"the last step is not a write or delete of {key!r}")
        self.steps.pop()

    @contextlib.contextmanager
    def savepoint(self):
        """Yields a function to call after each ROLLBACK TO this savepoint."""
        start, is_open = len(self.steps), True

        def rolled_back():
            if not is_open:
                raise ValueError("the block of this savepoint has ended")
            kept, writes = [], []
            for step in self.steps[start:]:
                if step[0] == "w":
                    writes.append(step)
                elif all(key != step[1] for _, key, _ in writes):
                    kept.append(step)  # The application has seen this, and may act on it.
            self.steps[start:] = kept
            if writes:
                self.on_rollback(writes)

        try:
            yield rolled_back
        finally:
            is_open = False


def is_unfinished(result):
    """Checks whether a function has returned without running its body."""
    return inspect.isawaitable(result) or inspect.isgenerator(result)


class Recorder:
    def __init__(self, path):
        self.file, self.lock = open(path, "w"), threading.Lock()
        self.versions, self.errors = itertools.count(1), itertools.count()

    def event(self, type, process, f, value, **more):
        with self.lock:  # keeps the lines in the order of the events
            time_ns = time.monotonic_ns()
            event = dict(type=type, process=process, f=f, value=value, time=time_ns, **more)
            print(json.dumps(event), file=self.file, flush=True)

    def perform(self, process, f, value, call):
        """Runs an operation. Returns False if its outcome is indeterminate."""
        self.event("invoke", process, f, value)
        try:
            result = call()
        except Exception as error:
            type = "fail" if isinstance(error, Refused) else "info"
            self.event(type, process, f, value, error=repr(error))
            if type == "info" and next(self.errors) == 0:
                frames = traceback.extract_tb(error.__traceback__)
                calls = ", ".join(f"{f.filename}:{f.lineno}" for f in frames if f.filename != __file__)
                print(f"The first unexpected exception: {error!r} ({calls})", file=sys.stderr)
            return type == "fail"
        if is_unfinished(result):
            raise TypeError("the recorder does not await, so pass a plain function")
        self.event("ok", process, f, result)
        return True

    def transact(self, process, call):
        """Like perform, for a function that runs and commits a Transaction."""

        def on_rollback(writes):  # These count as a failed transaction of their own.
            for type in "invoke", "fail":
                self.event(type, f"savepoint of {process}", "txn", writes)

        transaction = Transaction(self.versions, on_rollback)

        def run():
            result = call(transaction)
            return result if is_unfinished(result) else transaction.steps

        return self.perform(process, "txn", transaction.steps, run)
