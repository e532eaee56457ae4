"""A service that knows nothing of Corral. It reads its environment, and SIGTERM ends it at once."""
import json
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlparse

ID, PORT = sys.argv[1], int(sys.argv[2])
STARTED = time.time()
GREETING = os.environ["GREETING"]
ThreadingHTTPServer.request_queue_size = int(os.environ["WORKERS"])


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlparse(self.path)
        time.sleep(int(parse_qs(url.query).get("ms", ["0"])[0]) / 1000)
        if url.path == "/metrics":
            body = f"process_start_time_seconds {STARTED}\n"
        else:
            body = json.dumps({"id": ID, "pid": os.getpid(), "greeting": GREETING})
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("127.0.0.1", PORT), Handler).serve_forever()
