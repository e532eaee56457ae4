package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log"
	"net/http"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

const applicationPath = "/v1/config/namespaces/shop/applications/web"

func instancesPath(service string) string { return "/v1/registry/services/" + service + "/instances" }

// corral also drives the bare Node server, which has the same routes. Both connections open on first use.
type corral struct {
	url  string
	http *http.Client
	grpc *grpc.ClientConn
}

func connectCorral(httpAddress, grpcAddress string) client {
	plain := grpc.WithTransportCredentials(insecure.NewCredentials())
	encoded := grpc.WithDefaultCallOptions(grpc.ForceCodec(encodedMessages{}))
	return corral{"http://" + httpAddress, &http.Client{Transport: &http.Transport{}}, must(grpc.NewClient(grpcAddress, plain, encoded))}
}

func (c corral) request(method, path string, body any) *http.Response {
	var content io.Reader
	if body != nil {
		content = bytes.NewReader(must(json.Marshal(body)))
	}
	request := must(http.NewRequest(method, c.url+path, content))
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	response := must(c.http.Do(request))
	if response.StatusCode >= 300 {
		log.Fatalf("%s %s: %s", method, path, bodyOf(response))
	}
	return response
}

func bodyOf(response *http.Response) []byte {
	defer response.Body.Close()
	return must(io.ReadAll(response.Body))
}

func (c corral) register(i instance) string {
	body := struct {
		instance
		TTLMs int64 `json:"ttlMs"`
	}{i, leaseTTL.Milliseconds()}
	var answer struct{ Lease struct{ LeaseID string } }
	check(json.Unmarshal(bodyOf(c.request("POST", instancesPath(i.Service), body)), &answer))
	return answer.Lease.LeaseID
}

func (c corral) heartbeat(i instance, lease string) {
	if answer := bodyOf(c.request("PUT", instancesPath(i.Service)+"/"+i.ID+"/heartbeat", nil)); !bytes.Contains(answer, []byte(lease)) {
		log.Fatalf("lease %s was not renewed: %s", lease, answer)
	}
}

func (c corral) list(service string) int {
	var answer message
	check(c.grpc.Invoke(context.Background(), "/corral.registry.v1.Registry/List", field(1, []byte(service)), &answer))
	const instancesField = 3
	return len(answer.fields(instancesField))
}

func (c corral) publish(document []byte) {
	change := map[string]string{"name": "main", "format": "json", "content": string(document)}
	bodyOf(c.request("POST", applicationPath+"/releases", map[string]any{"changes": []any{change}}))
}

func (c corral) subscribe(transport string, receive func([]byte)) {
	map[string]func(func([]byte)){"poll": c.poll, "sse": c.readEvents, "grpc": c.watch}[transport](receive)
}

// valuesOf decodes the envelope, as the clients of the peers do before they return.
func valuesOf(effective []byte) []byte {
	var decoded struct {
		Values json.RawMessage `json:"values"`
	}
	check(json.Unmarshal(effective, &decoded))
	return decoded.Values
}

func (c corral) poll(receive func([]byte)) {
	for query := ""; ; {
		response := c.request("GET", applicationPath+"/effective"+query, nil)
		receive(valuesOf(bodyOf(response)))
		query = "?wait=300s&index=" + response.Header.Get("X-Corral-Index")
	}
}

func (c corral) readEvents(receive func([]byte)) {
	lines := bufio.NewScanner(c.request("GET", applicationPath+"/watch", nil).Body)
	for lines.Scan() {
		if data, isData := bytes.CutPrefix(lines.Bytes(), []byte("data: ")); isData {
			receive(valuesOf(data))
		}
	}
	log.Fatal("the event stream has ended: ", lines.Err())
}

func (c corral) watch(receive func([]byte)) {
	stream := must(c.grpc.NewStream(context.Background(), &grpc.StreamDesc{ServerStreams: true}, "/corral.config.v1.Config/Watch"))
	check(stream.SendMsg(field(1, append(field(1, []byte("shop")), field(2, []byte("web"))...))))
	check(stream.CloseSend())
	for {
		var effective message
		check(stream.RecvMsg(&effective))
		const valuesField = 4
		receive(effective.fields(valuesField)[0])
	}
}
