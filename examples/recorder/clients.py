import random, sys, threading
from recorder import Recorder

database, recorder, CLIENTS = set(), Recorder(sys.argv[1]), 3


def add(element):
    database.add(element)
    return element


def client(thread):
    process = thread
    for i in range(100):
        element = thread + CLIENTS * i  # elements are unique
        known = recorder.perform(process, "add", element, lambda: add(element))
        if known and random.random() < 0.5:
            known = recorder.perform(process, "read", None, lambda: sorted(database))
        if not known:
            process += CLIENTS


threads = [threading.Thread(target=client, args=[p]) for p in range(CLIENTS)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
recorder.perform(CLIENTS * 1000, "read", None, lambda: sorted(database))
