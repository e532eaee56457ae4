"""service.py NAME PORT: registers with a TTL check, and serves the greeting and the instances that it watches."""
import http.server, json, os, sys, threading, time
import consul

name, port = sys.argv[1], int(sys.argv[2])
seen = {"port": port}


def connect():
    host, agent_port = os.environ["CONSUL_HTTP_ADDR"].split(":")
    return consul.Consul(host=host, port=int(agent_port), token=os.environ["CONSUL_HTTP_TOKEN"])


def greeting(client, index):
    index, entry = client.kv.get("config/shop/greeting", index=index)
    seen["greeting"] = entry["Value"].decode()
    return index


def stock(client, index):
    index, entries = client.health.service("shop-stock", index=index, passing=True)
    seen["stock"] = len(entries)
    return index


def heartbeat(client, _index):
    client.agent.check.ttl_pass(f"service:{name}-{port}")
    time.sleep(1)


def repeat(step):
    client, index = connect(), None
    while True:
        try:
            index = step(client, index)
        except Exception as error:
            print(error, flush=True)
            time.sleep(0.5)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(seen).encode())

    def log_message(self, *_args):
        pass


server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
connect().agent.service.register(name, service_id=f"{name}-{port}", port=port, check=consul.Check.ttl("30s"))
for each in (greeting, stock, heartbeat):
    threading.Thread(target=repeat, args=(each,), daemon=True).start()
server.serve_forever()
