// Package maelstrom is a test double of Maelstrom's library for Go. The tests
// of the Go template use it when the real module is not in Go's module cache,
// so they never need the network. It has only the functions that they call.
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
	NotSupported       = 10
	Crash              = 13
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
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
	// pending maps the msg_id of each waiting request to its reply channel.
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
			if replies, ok := n.pending.LoadAndDelete(fields.InReplyTo); ok {
				replies.(chan Message) <- msg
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

// sendWithID sends a body, which must be a map, with an additional ID field.
func (n *Node) sendWithID(dest string, body any, field string, id int64) error {
	fields := map[string]any{field: id}
	for name, value := range body.(map[string]any) {
		fields[name] = value
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]any{"src": n.ID(), "dest": dest, "body": fields})
}

func (n *Node) Reply(request Message, body any) error {
	return n.sendWithID(request.Src, body, "in_reply_to", headerOf(request).MsgID)
}

func (n *Node) SyncRPC(ctx context.Context, dest string, body any) (Message, error) {
	msgID := n.lastMsgID.Add(1)
	replies := make(chan Message, 1)
	n.pending.Store(msgID, replies)
	defer n.pending.Delete(msgID)
	if err := n.sendWithID(dest, body, "msg_id", msgID); err != nil {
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

type KV struct{ node *Node }

func NewSeqKV(node *Node) *KV { return &KV{node} }

func (kv *KV) ReadInt(ctx context.Context, key string) (int, error) {
	reply, err := kv.node.SyncRPC(ctx, "seq-kv", map[string]any{"type": "read", "key": key})
	if err != nil {
		return 0, err
	}
	var body struct{ Value int }
	err = json.Unmarshal(reply.Body, &body)
	return body.Value, err
}

func (kv *KV) Write(ctx context.Context, key string, value any) error {
	_, err := kv.node.SyncRPC(ctx, "seq-kv", map[string]any{"type": "write", "key": key, "value": value})
	return err
}

func (kv *KV) CompareAndSwap(ctx context.Context, key string, from, to any, create bool) error {
	body := map[string]any{"type": "cas", "key": key, "from": from, "to": to, "create_if_not_exists": create}
	_, err := kv.node.SyncRPC(ctx, "seq-kv", body)
	return err
}
