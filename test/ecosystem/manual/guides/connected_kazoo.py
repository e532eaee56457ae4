"""A kazoo program that stays connected, and keeps an ephemeral znode with the number of sessions that it has had."""
import os
import time

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException

client = KazooClient(os.environ["CORRAL_SERVER"], timeout=30, connection_retry={"max_tries": -1, "max_delay": 1})
client.start(60)
sessions = set()
while True:
    try:
        if client.exists("/kazoo") is None:
            sessions.add(client.client_id[0])
            client.create("/kazoo", str(len(sessions)).encode(), ephemeral=True)
            print("connected", flush=True)
    except (KazooException, TypeError):
        pass  # The connection was lost; without one there is no client_id.
    time.sleep(0.5)
