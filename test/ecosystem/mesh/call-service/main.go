// Calls a service until it is stopped, and prints each answer as a line. Plain grpc-go; the target is an argument.
// With the arguments "serve ADDRESS" it is a server instead.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/credentials/xds"
	_ "google.golang.org/grpc/xds"
)

// asIs sends and receives bytes without protobuf.
type asIs struct{}

func (asIs) Name() string                        { return "bytes" }
func (asIs) Marshal(message any) ([]byte, error) { return *message.(*[]byte), nil }
func (asIs) Unmarshal(data []byte, message any) error {
	*message.(*[]byte) = append([]byte(nil), data...)
	return nil
}

func call(client *grpc.ClientConn) string {
	timeout, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	var question, answer []byte
	if err := client.Invoke(timeout, "/test.Pricing/Get", &question, &answer, grpc.ForceCodec(asIs{})); err != nil {
		return "failed: " + err.Error()
	}
	return string(answer)
}

func main() {
	if os.Args[1] == "serve" {
		panic(serve(os.Args[2]))
	}
	credentials := insecure.NewCredentials()
	if os.Getenv("XDS_TLS") != "" {
		credentials, _ = xds.NewClientCredentials(xds.ClientOptions{FallbackCreds: credentials})
	}
	client, err := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(credentials))
	if err != nil {
		panic(err)
	}
	pauseMs, err := strconv.Atoi(os.Getenv("CALL_PAUSE_MS"))
	if err != nil {
		pauseMs = 2
	}
	for {
		fmt.Println(call(client))
		time.Sleep(time.Duration(pauseMs) * time.Millisecond)
	}
}
