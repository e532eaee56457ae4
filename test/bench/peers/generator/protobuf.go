package main

import (
	"bytes"

	"google.golang.org/protobuf/encoding/protowire"
)

// An encoded protobuf message. The generator needs four fields, which is not worth generated code.
type message []byte

func field(number protowire.Number, value []byte) message {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), value)
}

// fields returns the values of a field that holds strings or messages.
func (m message) fields(wanted protowire.Number) (values [][]byte) {
	for len(m) > 0 {
		number, _, length := protowire.ConsumeField(m)
		check(protowire.ParseError(length))
		if number == wanted {
			value, _ := protowire.ConsumeBytes(m[protowire.SizeTag(number):])
			values = append(values, value)
		}
		m = m[length:]
	}
	return values
}

// The codec of gRPC for such messages.
type encodedMessages struct{}

func (encodedMessages) Name() string { return "proto" }

func (encodedMessages) Marshal(value any) ([]byte, error) { return value.(message), nil }

func (encodedMessages) Unmarshal(data []byte, value any) error {
	*value.(*message) = bytes.Clone(data)
	return nil
}
