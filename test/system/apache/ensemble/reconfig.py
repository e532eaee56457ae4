"""kazoo as an administrator: reconfig.py HOST SUPERUSER:PASSWORD JOINING, which prints the new members."""
import queue
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, NewConfigNoQuorumError, NoAuthError

host, credentials, joining = sys.argv[1:]
client = KazooClient(host)
client.start()


def refusal(**request):
    try:
        client.reconfig(**{"joining": None, "leaving": None, "new_members": None, **request})
    except Exception as error:
        return type(error)


seen = queue.Queue()
client.get("/zookeeper/config", watch=lambda event: seen.put(event.type))
assert refusal(joining=joining) is NoAuthError
client.add_auth("digest", credentials)
assert refusal(joining=joining, from_config=7) is BadVersionError
assert refusal(joining="server.8=127.0.0.1:1:2;3,server.9=127.0.0.1:4:5;6", leaving="1,2") is NewConfigNoQuorumError
data, stat = client.reconfig(joining=joining, leaving=None, new_members=None)
client.sync("/")
assert client.get("/zookeeper/config")[0] == data, data
# kazoo calls watchers on a thread of their own.
assert seen.get(timeout=30) == "CHANGED"
print(data.decode())
client.stop()
