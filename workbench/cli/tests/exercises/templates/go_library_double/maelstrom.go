// Package maelstrom is a test double of Maelstrom's library for Go. The tests
// of the Go template use it when the real module is not in Go's module cache,
// so they never need the network. It has the functions that the template's
// README lists.
package maelstrom

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
)

const (
	NotSupported           = 10
	TemporarilyUnavailable = 11
	Crash                  = 13
	KeyDoesNotExist        = 20
	PreconditionFailed     = 22
	TxnConflict            = 30
)

type RPCError struct {
	Code int
	Text string
}

func NewRPCError(code int, text string) *RPCError { return &RPCError{code, text} }

func (e *RPCError) Error() string { return fmt.Sprintf("%s (error %d)", e.Text, e.Code) }

func ErrorCode(err error) int {
	var failure *RPCError
	if !errors.As(err, &failure) {
		return -1
	}
	return failure.Code
}

type Message struct {
	Src  string
	Dest string
	Body json.RawMessage
}

// header holds the fields of a body that this package reads.
type header struct {
	Type      string
	MsgID     int64    `json:"msg_id"`
	InReplyTo int64    `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
	Code      int
	Text      string
}

func headerOf(msg Message) (fields header) {
	if err := json.Unmarshal(msg.Body, &fields); err != nil {
		panic(err)
	}
	return fields
}

type HandlerFunc func(msg Message) error

type Node struct {
	init      header
	handlers  map[string]HandlerFunc
	lastMsgID atomic.Int64
	// pending maps the msg_id of each waiting request to its callback.
	pending sync.Map
	running sync.WaitGroup
}

func NewNode() *Node {
	ignore := func(Message) error { return nil }
	return &Node{handlers: map[string]HandlerFunc{"init": ignore}}
}

func (n *Node) ID() string { return n.init.NodeID }

func (n *Node) NodeIDs() []string { return n.init.NodeIDs }

func (n *Node) Handle(kind string, handler HandlerFunc) { n.handlers[kind] = handler }

func (n *Node) Run() error {
	for input := json.NewDecoder(os.Stdin); ; {
		var msg Message
		if err := input.Decode(&msg); err == io.EOF {
			n.running.Wait()
			return nil
		} else if err != nil {
			return err
		}
		fields := headerOf(msg)
		if fields.InReplyTo != 0 {
			if callback, ok := n.pending.LoadAndDelete(fields.InReplyTo); ok {
				go callback.(HandlerFunc)(msg)
			}
			continue
		}
		if fields.Type == "init" {
			n.init = fields
		}
		if n.handlers[fields.Type] == nil {
			return fmt.Errorf("no handler for %s", fields.Type)
		}
		n.running.Add(1)
		go n.serve(fields.Type, msg)
	}
}

func (n *Node) serve(kind string, request Message) {
	defer n.running.Done()
	err := n.handlers[kind](request)
	if err != nil {
		failure := NewRPCError(Crash, err.Error())
		errors.As(err, &failure)
		err = n.Reply(request, map[string]any{"type": "error", "code": failure.Code, "text": failure.Text})
	} else if kind == "init" {
		err = n.Reply(request, map[string]any{"type": "init_ok"})
	}
	if err != nil {
		panic(err)
	}
}

func (n *Node) Send(dest string, body any) error {
	return json.NewEncoder(os.Stdout).Encode(map[string]any{"src": n.ID(), "dest": dest, "body": body})
}

// sendWithID sends a body with an additional ID field.
func (n *Node) sendWithID(dest string, body any, field string, id int64) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	var fields map[string]any
	if err := json.Unmarshal(text, &fields); err != nil {
		return err
	}
	fields[field] = id
	return n.Send(dest, fields)
}

func (n *Node) Reply(request Message, body any) error {
	return n.sendWithID(request.Src, body, "in_reply_to", headerOf(request).MsgID)
}

func (n *Node) RPC(dest string, body any, callback HandlerFunc) error {
	msgID := n.lastMsgID.Add(1)
	n.pending.Store(msgID, callback)
	return n.sendWithID(dest, body, "msg_id", msgID)
}

func (n *Node) SyncRPC(ctx context.Context, dest string, body any) (Message, error) {
	replies := make(chan Message, 1)
	err := n.RPC(dest, body, func(reply Message) error {
		replies <- reply
		return nil
	})
	if err != nil {
		return Message{}, err
	}
	select {
	case reply := <-replies:
		if fields := headerOf(reply); fields.Type == "error" {
			return reply, NewRPCError(fields.Code, fields.Text)
		}
		return reply, nil
	case <-ctx.Done():
		return Message{}, ctx.Err()
	}
}

type KV struct {
	node    *Node
	service string
}

func NewSeqKV(node *Node) *KV { return &KV{node, "seq-kv"} }

func NewLinKV(node *Node) *KV { return &KV{node, "lin-kv"} }

func NewLWWKV(node *Node) *KV { return &KV{node, "lww-kv"} }

func (kv *KV) ReadInto(ctx context.Context, key string, value any) error {
	reply, err := kv.node.SyncRPC(ctx, kv.service, map[string]any{"type": "read", "key": key})
	if err != nil {
		return err
	}
	return json.Unmarshal(reply.Body, &struct{ Value any }{value})
}

func (kv *KV) ReadInt(ctx context.Context, key string) (value int, err error) {
	err = kv.ReadInto(ctx, key, &value)
	return value, err
}

func (kv *KV) Write(ctx context.Context, key string, value any) error {
	_, err := kv.node.SyncRPC(ctx, kv.service, map[string]any{"type": "write", "key": key, "value": value})
	return err
}

func (kv *KV) CompareAndSwap(ctx context.Context, key string, from, to any, create bool) error {
	body := map[string]any{"type": "cas", "key": key, "from": from, "to": to, "create_if_not_exists": create}
	_, err := kv.node.SyncRPC(ctx, kv.service, body)
	return err
}
