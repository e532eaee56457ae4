/** Who reads a resource: Envoy, or a program with proxyless gRPC, which rejects what it does not implement. */
export type Reader = 'envoy' | 'grpc';
