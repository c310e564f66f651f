"""Records concurrent transactions through Python's DB-API, for `check`.

Usage: python3 sql_log.py LOG.jsonl
Check it with: glomers check LOG.jsonl --database sqlite --initial null
For another database, change the driver and `connect`.
"""

import itertools
import json
import random
import sqlite3 as driver
import sys
import tempfile
import threading
import time

MARK = "?" if driver.paramstyle == "qmark" else "%s"
SQL = {
    "SELECT": f"SELECT value FROM kv WHERE id = {MARK}",
    "INSERT": f"INSERT INTO kv (value, id) VALUES ({MARK}, {MARK})",
    "UPDATE": f"UPDATE kv SET value = {MARK} WHERE id = {MARK}",
    "DELETE": f"DELETE FROM kv WHERE id = {MARK}",
}
folder = tempfile.TemporaryDirectory()
numbers = itertools.count(1)  # No value may be written twice.
records = []


def connect():
    # In autocommit mode, the driver sends no statement that the log would miss.
    return driver.connect(f"{folder.name}/test.db", isolation_level=None)


def execute(cursor, session, op, key=None):
    """Runs and records one statement, and returns whether it succeeded."""
    value = next(numbers) if op in ("INSERT", "UPDATE") else None
    record = {"session": session, "op": op, "key": key, "value": value}
    record["start_ns"] = time.monotonic_ns()
    try:
        cursor.execute(SQL.get(op, op), [x for x in (value, key) if x is not None])
        record["rowcount"] = cursor.rowcount
        if op == "SELECT":
            record["rows"] = cursor.fetchall()
    except driver.Error as error:
        record["error"] = str(error)
    record["end_ns"] = time.monotonic_ns()
    records.append(record)
    return "error" not in record


def client(session):
    cursor = connect().cursor()
    for _ in range(50):
        steps = [(random.choice(list(SQL)), random.randrange(5)) for _ in range(3)]
        for step in [("BEGIN",), *steps, ("COMMIT",)]:
            if not execute(cursor, session, *step):
                execute(cursor, session, "ROLLBACK")
                break


connect().cursor().execute("CREATE TABLE kv (id INTEGER PRIMARY KEY, value INTEGER)")
threads = [threading.Thread(target=client, args=[session]) for session in range(3)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
with open(sys.argv[1], "w") as log:
    log.writelines(json.dumps(record) + "\n" for record in records)
