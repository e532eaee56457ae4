"""An xDS-enabled server of plain grpcio that answers "python". The address is an argument."""
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

get = grpc.unary_unary_rpc_method_handler(lambda request, context: b"python")
server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("test.Pricing", {"Get": get})], xds=True)
server.add_secure_port(sys.argv[1], grpc.xds_server_credentials(grpc.insecure_server_credentials()))
server.start()
server.wait_for_termination()
