package main

import (
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	xdscredentials "google.golang.org/grpc/credentials/xds"
	"google.golang.org/grpc/xds"
)

// serve runs an xDS-enabled server that answers "go".
func serve(address string) error {
	credentials, err := xdscredentials.NewServerCredentials(xdscredentials.ServerOptions{FallbackCreds: insecure.NewCredentials()})
	if err != nil {
		return err
	}
	server, err := xds.NewGRPCServer(grpc.Creds(credentials), grpc.ForceServerCodec(asIs{}))
	if err != nil {
		return err
	}
	get := func(_ any, stream grpc.ServerStream) error {
		var question []byte
		if err := stream.RecvMsg(&question); err != nil {
			return err
		}
		answer := []byte("go")
		return stream.SendMsg(&answer)
	}
	streams := []grpc.StreamDesc{{StreamName: "Get", Handler: get}}
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "test.Pricing", Streams: streams}, nil)
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	return server.Serve(listener)
}
