import json, threading, time


class Refused(Exception):
    """The database guarantees that the operation had no effect."""


class Recorder:
    def __init__(self, path):
        self.file, self.lock = open(path, "w"), threading.Lock()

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
