"""Calls a service until it is stopped, and prints each answer as a line. Plain grpcio; the target is an argument."""
import os
import sys
import time

import grpc

if "XDS_TLS" in os.environ:
    channel = grpc.secure_channel(sys.argv[1], grpc.xds_channel_credentials(grpc.local_channel_credentials()))
else:
    channel = grpc.insecure_channel(sys.argv[1])
call = channel.unary_unary("/test.Pricing/Get", request_serializer=bytes, response_deserializer=bytes)
while True:
    try:
        print(call(b"", timeout=10).decode(), flush=True)
    except grpc.RpcError as error:
        print("failed:", error.code().name, error.details(), flush=True)
    time.sleep(int(os.environ.get("CALL_PAUSE_MS", 2)) / 1000)
