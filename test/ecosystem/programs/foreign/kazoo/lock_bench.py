"""What `test/bench/lock-bench.ts` does, with kazoo: `<address> <seconds> <waiters>`. Prints the same JSON."""
import json
import sys
import threading
import time

from kazoo.client import KazooClient

PATH = "/bench/kazoo"
ELECTION_PATH = "/bench/kazoo-election"
CLIENT_COUNT = 10


def connect(address):
    client = KazooClient(address)
    client.start()
    return client


def cycles(lock, seconds):
    """The duration of each cycle of acquire and release."""
    durations = []
    until = time.perf_counter() + seconds
    start = time.perf_counter()
    while start < until:
        with lock:
            pass
        end = time.perf_counter()
        durations.append((end - start) * 1000)
        start = end
    return durations


def handovers(client, path, turns):
    """How long after one holder released it the next one knows. Each turn calls its argument while it holds."""
    durations = []
    released = [0.0]
    all_wait = threading.Event()

    def held():
        now = time.perf_counter()
        if all_wait.is_set():
            durations.append((now - released[0]) * 1000)
        all_wait.wait()
        released[0] = time.perf_counter()

    threads = [threading.Thread(target=turn, args=(held,)) for turn in turns]
    for thread in threads:
        thread.start()
    while not client.exists(path) or len(client.get_children(path)) < len(turns):
        time.sleep(0.02)
    all_wait.set()
    for thread in threads:
        thread.join()
    return durations


def lock_turn(client):
    def turn(held):
        with client.Lock(PATH):
            held()

    return turn


def candidacy(client):
    return lambda held: client.Election(ELECTION_PATH).run(held)


def percentile(values, percent):
    return sorted(values)[max(0, -(-len(values) * percent // 100) - 1)]


address, seconds, waiters = sys.argv[1], float(sys.argv[2]), int(sys.argv[3])
clients = [connect(address) for _ in range(CLIENT_COUNT)]
lock = clients[0].Lock(PATH)
cycles(lock, seconds)
durations = cycles(lock, seconds)
lock_turns = [lock_turn(clients[at % CLIENT_COUNT]) for at in range(waiters + 1)]
result = {
    "cyclesPerSecond": len(durations) / seconds,
    "cycleP99Ms": percentile(durations, 99),
    "handoverMs": percentile(handovers(clients[0], PATH, lock_turns), 50),
    "electionMs": percentile(handovers(clients[0], ELECTION_PATH, [candidacy(each) for each in clients]), 50),
}
print(json.dumps(result))
for client in clients:
    client.stop()
