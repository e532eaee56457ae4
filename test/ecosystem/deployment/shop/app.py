"""The program of the example for "corral run". It knows nothing of Corral, and ends at once on SIGTERM."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Billing(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(os.environ["WORKERS"].encode())

    def log_message(self, *_):
        pass


ThreadingHTTPServer((os.environ["POD_IP"], 8000), Billing).serve_forever()
