// Stage 3d: low-latency broadcast. The nodes form a star around the first
// node, so a value reaches every node in two hops. Each new value is forwarded
// at once and sent again until it is acknowledged.
package main

import (
	"context"
	"encoding/json"
	"log"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const rpcTimeout = time.Second

type broadcastRequest struct {
	Type    string `json:"type"`
	Message int    `json:"message"`
}

type server struct {
	node *maelstrom.Node

	mu   sync.Mutex
	seen map[int]bool
}

func (s *server) neighbors() []string {
	nodeIDs := s.node.NodeIDs()
	if s.node.ID() == nodeIDs[0] {
		return nodeIDs[1:]
	}
	return nodeIDs[:1]
}

func (s *server) forward(neighbor string, request broadcastRequest) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
		_, err := s.node.SyncRPC(ctx, neighbor, request)
		cancel()
		if err == nil {
			return
		}
		log.Printf("forward to %s: %v", neighbor, err)
	}
}

func (s *server) handleBroadcast(msg maelstrom.Message) error {
	var body broadcastRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mu.Lock()
	isNew := !s.seen[body.Message]
	s.seen[body.Message] = true
	s.mu.Unlock()

	if isNew {
		for _, neighbor := range s.neighbors() {
			if neighbor != msg.Src {
				go s.forward(neighbor, body)
			}
		}
	}
	return s.node.Reply(msg, map[string]any{"type": "broadcast_ok"})
}

func (s *server) handleRead(msg maelstrom.Message) error {
	s.mu.Lock()
	values := make([]int, 0, len(s.seen))
	for value := range s.seen {
		values = append(values, value)
	}
	s.mu.Unlock()
	return s.node.Reply(msg, map[string]any{"type": "read_ok", "messages": values})
}

func (s *server) handleTopology(msg maelstrom.Message) error {
	return s.node.Reply(msg, map[string]any{"type": "topology_ok"})
}

func main() {
	node := maelstrom.NewNode()
	s := &server{node: node, seen: map[int]bool{}}
	node.Handle("topology", s.handleTopology)
	node.Handle("broadcast", s.handleBroadcast)
	node.Handle("read", s.handleRead)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
