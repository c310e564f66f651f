// Solves stage 4 with the key-value client that the README describes.
package main

import (
	"context"
	"encoding/json"
	"log"
	"sync/atomic"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const timeout = 4 * time.Second

type server struct {
	node     *maelstrom.Node
	kv       *maelstrom.KV
	barriers atomic.Int64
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

func (s *server) readTotal(ctx context.Context) (int, error) {
	total, err := s.kv.ReadInt(ctx, "total")
	if maelstrom.ErrorCode(err) == maelstrom.KeyDoesNotExist {
		return 0, nil
	}
	return total, err
}

func (s *server) handleAdd(msg maelstrom.Message) error {
	var body struct{ Delta int }
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for {
		total, err := s.readTotal(ctx)
		if err != nil {
			return err
		}
		err = s.kv.CompareAndSwap(ctx, "total", total, total+body.Delta, true)
		if err == nil {
			return s.node.Reply(msg, map[string]any{"type": "add_ok"})
		}
		if maelstrom.ErrorCode(err) != maelstrom.PreconditionFailed {
			return err
		}
	}
}

func (s *server) handleRead(msg maelstrom.Message) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	// Writing a new value prevents the next read from being stale.
	if err := s.kv.Write(ctx, s.node.ID(), s.barriers.Add(1)); err != nil {
		return err
	}
	total, err := s.readTotal(ctx)
	if err != nil {
		return err
	}
	return s.node.Reply(msg, map[string]any{"type": "read_ok", "value": total})
}
