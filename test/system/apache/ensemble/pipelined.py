"""A kazoo client that sends syncs, reads and writes without waiting for answers: pipelined.py HOST PATH"""
import sys

from kazoo.client import KazooClient

ROUNDS = 50
PATIENCE_S = 10

host, path = sys.argv[1:]
client = KazooClient(host, timeout=PATIENCE_S)
client.start()
client.create(path, b"0")
for value in range(1, ROUNDS + 1):
    before, after = b"%d" % (value - 1), b"%d" % value
    asked = [
        (client.sync_async(path), path),
        (client.get_async(path), before),
        (client.set_async(path, after), None),
        (client.get_async(path), after),
        (client.sync_async(path), path),
        (client.delete_async("/nowhere"), "NoNodeError"),
        (client.sync_async(path), path),
        (client.get_async(path), after),
    ]
    for answer, expected in asked:
        try:
            found = answer.get(timeout=PATIENCE_S)
        except Exception as error:
            found = type(error).__name__
        if isinstance(found, tuple):
            found = found[0]
        if expected is not None and found != expected:
            sys.exit("round %d: %r instead of %r" % (value, found, expected))
client.stop()
print("all answered")
