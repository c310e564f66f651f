// Stage 3c: fault-tolerant broadcast. Each node tracks the values that each
// neighbor has not acknowledged, and sends them in a batch on every tick.
package main

import (
	"context"
	"encoding/json"
	"log"
	"maps"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const (
	gossipInterval = 200 * time.Millisecond
	rpcTimeout     = time.Second
)

type gossipRequest struct {
	Type     string `json:"type"`
	Messages []int  `json:"messages"`
}

type server struct {
	node *maelstrom.Node

	mu      sync.Mutex
	seen    map[int]bool
	pending map[string]map[int]bool // unacknowledged values by neighbor
}

// store records new values and queues them for every neighbor but the sender.
func (s *server) store(sender string, values ...int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, value := range values {
		if s.seen[value] {
			continue
		}
		s.seen[value] = true
		for neighbor, queue := range s.pending {
			if neighbor != sender {
				queue[value] = true
			}
		}
	}
}

func (s *server) handleTopology(msg maelstrom.Message) error {
	var body struct {
		Topology map[string][]string `json:"topology"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mu.Lock()
	for _, neighbor := range body.Topology[s.node.ID()] {
		s.pending[neighbor] = maps.Clone(s.seen)
		go s.gossipLoop(neighbor)
	}
	s.mu.Unlock()
	return s.node.Reply(msg, map[string]any{"type": "topology_ok"})
}

func (s *server) handleBroadcast(msg maelstrom.Message) error {
	var body struct {
		Message int `json:"message"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.store(msg.Src, body.Message)
	return s.node.Reply(msg, map[string]any{"type": "broadcast_ok"})
}

func (s *server) handleGossip(msg maelstrom.Message) error {
	var body gossipRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.store(msg.Src, body.Messages...)
	return s.node.Reply(msg, map[string]any{"type": "gossip_ok"})
}

func (s *server) handleRead(msg maelstrom.Message) error {
	s.mu.Lock()
	values := members(s.seen)
	s.mu.Unlock()
	return s.node.Reply(msg, map[string]any{"type": "read_ok", "messages": values})
}

func (s *server) gossipLoop(neighbor string) {
	ticker := time.NewTicker(gossipInterval)
	defer ticker.Stop()
	for range ticker.C {
		if err := s.gossip(neighbor); err != nil {
			log.Printf("gossip to %s: %v", neighbor, err)
		}
	}
}

func (s *server) gossip(neighbor string) error {
	s.mu.Lock()
	batch := members(s.pending[neighbor])
	s.mu.Unlock()
	if len(batch) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
	defer cancel()
	if _, err := s.node.SyncRPC(ctx, neighbor, gossipRequest{Type: "gossip", Messages: batch}); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, value := range batch {
		delete(s.pending[neighbor], value)
	}
	return nil
}

func members(set map[int]bool) []int {
	values := make([]int, 0, len(set))
	for value := range set {
		values = append(values, value)
	}
	return values
}

func main() {
	node := maelstrom.NewNode()
	s := &server{node: node, seen: map[int]bool{}, pending: map[string]map[int]bool{}}
	node.Handle("topology", s.handleTopology)
	node.Handle("broadcast", s.handleBroadcast)
	node.Handle("gossip", s.handleGossip)
	node.Handle("read", s.handleRead)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
