"""Every object that fallacy has a workload for, in the memory of one process.

It shows what each function does, and what it is answered with: docs/workloads.md has
the tables. Requests are JSON, a line each, [workload, function, value]; a connection is
a session. Each class is a workload, and each method a function of it.
"""
import json
import socketserver
import sys
import threading
import time


class Refused(Exception):
    """It did not happen, and never will. Seen is what was there instead."""

    def __init__(self, error, seen=None):
        self.error, self.seen = error, seen


class Register:
    def __init__(self):
        self.values = {}

    def read(self, value, session):
        key, _ = value
        return [key, self.values.get(key)]

    def write(self, value, session):
        key, new = value
        self.values[key] = new

    def cas(self, value, session):
        key, (old, new) = value
        if self.values.get(key) != old:
            raise Refused("another value is there", [key, self.values.get(key)])
        self.values[key] = new


class VersionedRegister:
    def __init__(self):
        self.values = {}  # version and value

    def read(self, value, session):
        key, _ = value
        return [key, self.values.get(key, [0, None])]

    def write(self, value, session):
        key, new = value
        self.values[key] = [self.values.get(key, [0])[0] + 1, new]
        return [key, self.values[key]]

    def cas(self, value, session):
        key, (version, (old, new)) = value
        now = self.values.get(key, [0, None])
        if now[0] != version:
            raise Refused("another version is there", [key, now])
        self.values[key] = [version + 1, new]
        return [key, [version + 1, [old, new]]]


class Set:
    def __init__(self):
        self.elements = []

    def add(self, value, session):
        self.elements.append(value)

    def read(self, value, session):
        return self.elements


class Counter:
    def __init__(self):
        self.count = 0

    def add(self, value, session):
        self.count += value

    def read(self, value, session):
        return self.count


class Queue:
    def __init__(self):
        self.elements = []

    def enqueue(self, value, session):
        self.elements.append(value)

    def dequeue(self, value, session):
        if not self.elements:
            raise Refused("empty")
        return self.elements.pop(0)


class Stream:
    def __init__(self):
        self.streams = {}

    def send(self, value, session):
        key, new = value
        records = self.streams.setdefault(key, [])
        records.append([len(records) + 1, new])
        return [key, records[-1]]

    def poll(self, value, session):
        found = []
        for key in value:
            after = session.get(key, 0)
            records = self.streams.get(key, [])[after:after + 100]
            if records:
                found.append([key, records])
                session[key] = records[-1][0]
        return found

    def assign(self, value, session):
        session.clear()


class Lock:
    def __init__(self):
        self.owner, self.until, self.token, self.seen = None, 0, 0, 0

    def acquire(self, value, session):
        if self.owner and time.monotonic() < self.until:
            raise Refused("held")
        self.owner, self.until, self.token = value, time.monotonic() + 0.5, self.token + 1
        return [value, self.token]

    def guard(self, value, session):
        token, _ = value
        if token < self.seen:
            raise Refused("the resource has seen a higher token")
        self.seen = token

    def release(self, value, session):
        if value != [self.owner, self.token] or time.monotonic() >= self.until:
            raise Refused("not held any more")
        self.owner = None


class Mutex:
    def __init__(self):
        self.owner = None

    def acquire(self, value, session):
        if self.owner:
            raise Refused("held")
        self.owner, session["mutex"] = value, self

    def leave(self, session):  # as with locks that are tied to a connection
        self.owner = None

    def use(self, value, session):  # the client uses it, and not the store
        if self.owner != value:
            raise Refused("lapsed")

    def release(self, value, session):
        if self.owner == value:
            self.owner = None
        session.pop("mutex", None)


class Lease:
    def __init__(self):
        self.leases = {}  # time and end

    def live(self):
        now = time.monotonic()
        self.leases = {n: lease for n, lease in self.leases.items() if lease[1] > now}
        return self.leases

    def grant(self, value, session):
        number, ttl = value
        self.leases[number] = [ttl, time.monotonic() + ttl / 1000]
        return [number, ttl]

    def keepalive(self, value, session):
        number, _ = value
        if number not in self.live():
            return [number, 0]
        return self.grant([number, self.leases[number][0]], session)

    def revoke(self, value, session):
        self.leases.pop(value[0], None)

    def read(self, value, session):
        return list(self.live())


class Watch:
    def __init__(self):
        self.changes = []  # revision, key and value: revisions are 1, 2, 3 …

    def write(self, value, session):
        key, new = value
        self.changes.append([len(self.changes) + 1, key, new])
        return [key, [len(self.changes), new]]

    def watch(self, value, session):
        if value is not None:
            session["next"] = value
        found = self.changes[session.get("next", 1) - 1:]
        session["next"] = len(self.changes) + 1
        return found or [[len(self.changes), None, None]]  # a bookmark


class Append:
    def __init__(self):
        self.values = {}

    def txn(self, value, session):
        done = []
        for f, key, new in value:
            if f == "append":
                self.values[key] = self.values.get(key, []) + [new]
            elif f == "w":
                self.values[key] = new
            else:
                new = self.values.get(key)
            done.append([f, key, new])
        return done


OBJECTS = {
    "register": Register(), "versioned-register": VersionedRegister(), "set": Set(), "counter": Counter(),
    "queue": Queue(), "stream": Stream(), "lock": Lock(), "mutex": Mutex(), "lease": Lease(), "watch": Watch(),
    "append": Append(), "rw-register": Append(),
}
ONE_AT_A_TIME = threading.Lock()


class Session(socketserver.StreamRequestHandler):
    def handle(self):
        session = {}
        for line in self.rfile:
            workload, f, value = json.loads(line)
            with ONE_AT_A_TIME:
                try:
                    answer = {"type": "ok"}
                    saw = getattr(OBJECTS[workload], f)(value, session)
                    if saw is not None:
                        answer["value"] = saw
                except Refused as e:
                    answer = {"type": "fail", "error": e.error}
                    if e.seen is not None:
                        answer["value"] = e.seen
            self.wfile.write((json.dumps(answer) + "\n").encode())
        with ONE_AT_A_TIME:
            if "mutex" in session:
                session["mutex"].leave(session)


if __name__ == "__main__":
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer.request_queue_size = 128
    socketserver.ThreadingTCPServer((sys.argv[1], int(sys.argv[2])), Session).serve_forever()
