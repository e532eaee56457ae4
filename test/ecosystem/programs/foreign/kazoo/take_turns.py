"""Counts up a znode, a step for each time that it gets a lock of kazoo's; `mutex <path> <times>` on its input. The steps are not atomic.
`queue <path> <times>` moves messages to the queue `<path>-back`."""
import sys

from kazoo.client import KazooClient
from kazoo.recipe.lock import Lock
from kazoo.recipe.queue import LockingQueue


class SharedLock(Lock):
    """Understands the contenders of Curator and of Corral, and is understood by them."""

    _NODE_NAME = "-lock-"
    _EXCLUDE_NAMES = ["-lock-"]


client = KazooClient(hosts=sys.argv[1])
client.start()
for order in sys.stdin:
    recipe, path, times = order.split()
    for _ in range(int(times)):
        if recipe == "queue":
            queue = LockingQueue(client, path)
            message = queue.get()
            LockingQueue(client, path + "-back").put(message, priority=5)
            queue.consume()
            continue
        with SharedLock(client, path):
            count = int(client.get("/count")[0])
            client.set("/count", str(count + 1).encode())
    print("done " + recipe, flush=True)
client.stop()
