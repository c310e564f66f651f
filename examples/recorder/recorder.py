import itertools, json, threading, time


class Refused(Exception):
    """The database guarantees that the operation had no effect."""


class Transaction:
    """The steps of one transaction, for the model rw-register."""

    def __init__(self, versions):
        self.steps, self.versions = [], versions

    def read(self, key, version):
        """Notes the version that a read found, or None for a missing row."""
        self.steps.append(["r", key, version])

    def write(self, key):
        """Returns a new version to store. Call this before you send the write."""
        version = next(self.versions)
        self.steps.append(["w", key, version])
        return version


class Recorder:
    def __init__(self, path):
        self.file, self.lock = open(path, "w"), threading.Lock()
        self.versions = itertools.count(1)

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
            return type == "fail"
        self.event("ok", process, f, result)
        return True

    def transact(self, process, call):
        """Like perform, for a function that runs and commits a Transaction."""
        transaction = Transaction(self.versions)

        def run():
            call(transaction)
            return transaction.steps

        return self.perform(process, "txn", transaction.steps, run)
