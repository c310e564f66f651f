// Stage 4: grow-only counter. Each node keeps its subtotal under its own key
// in seq-kv. A read first writes a new value to a scratch key, so that it does
// not see old state, and then adds up the subtotals.
package main

import (
	"context"
	"encoding/json"
	"log"
	"sync"
	"sync/atomic"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const requestTimeout = 5 * time.Second

type server struct {
	node      *maelstrom.Node
	kv        *maelstrom.KV
	readCount atomic.Int64

	mu       sync.Mutex // held during a write, to keep the writes in order
	subtotal int
}

func (s *server) add(delta int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	s.subtotal += delta
	return s.kv.Write(ctx, s.node.ID(), s.subtotal)
}

func (s *server) handleAdd(msg maelstrom.Message) error {
	var body struct {
		Delta int `json:"delta"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	if err := s.add(body.Delta); err != nil {
		return err
	}
	return s.node.Reply(msg, map[string]any{"type": "add_ok"})
}

func (s *server) handleRead(msg maelstrom.Message) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if err := s.kv.Write(ctx, "sync-"+s.node.ID(), s.readCount.Add(1)); err != nil {
		return err
	}
	total := 0
	for _, nodeID := range s.node.NodeIDs() {
		subtotal, err := s.kv.ReadInt(ctx, nodeID)
		if err != nil && maelstrom.ErrorCode(err) != maelstrom.KeyDoesNotExist {
			return err
		}
		total += subtotal
	}
	return s.node.Reply(msg, map[string]any{"type": "read_ok", "value": total})
}

func main() {
	node := maelstrom.NewNode()
	s := &server{node: node, kv: maelstrom.NewSeqKV(node)}
	node.Handle("add", s.handleAdd)
	node.Handle("read", s.handleRead)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
