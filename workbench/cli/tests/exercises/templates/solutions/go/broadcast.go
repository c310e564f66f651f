// Solves stage 3c with the timers, RPCs and timeouts that the README describes.
package main

import (
	"context"
	"encoding/json"
	"log"
	"slices"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const resendInterval = 500 * time.Millisecond

type server struct {
	node  *maelstrom.Node
	mutex sync.Mutex
	// values holds the values from clients and peers.
	values map[int]bool
	// unacknowledged holds the values that each peer may be missing.
	unacknowledged map[string][]int
}

func main() {
	s := &server{
		node:           maelstrom.NewNode(),
		values:         map[int]bool{},
		unacknowledged: map[string][]int{},
	}
	s.node.Handle("init", func(maelstrom.Message) error {
		go s.resend()
		return nil
	})
	s.node.Handle("topology", func(msg maelstrom.Message) error {
		return s.node.Reply(msg, map[string]any{"type": "topology_ok"})
	})
	s.node.Handle("broadcast", s.handleBroadcast)
	s.node.Handle("gossip", s.handleGossip)
	s.node.Handle("read", s.handleRead)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleBroadcast(msg maelstrom.Message) error {
	var body struct{ Message int }
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.values[body.Message] = true
	for _, peer := range s.node.NodeIDs() {
		if peer != s.node.ID() {
			s.unacknowledged[peer] = append(s.unacknowledged[peer], body.Message)
		}
	}
	return s.node.Reply(msg, map[string]any{"type": "broadcast_ok"})
}

func (s *server) handleGossip(msg maelstrom.Message) error {
	var body struct{ Values []int }
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, value := range body.Values {
		s.values[value] = true
	}
	return s.node.Reply(msg, map[string]any{"type": "gossip_ok"})
}

func (s *server) handleRead(msg maelstrom.Message) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	values := []int{}
	for value := range s.values {
		values = append(values, value)
	}
	return s.node.Reply(msg, map[string]any{"type": "read_ok", "messages": values})
}

func (s *server) resend() {
	for range time.Tick(resendInterval) {
		s.mutex.Lock()
		for peer, batch := range s.unacknowledged {
			if len(batch) > 0 {
				go s.gossip(peer, slices.Clone(batch))
			}
		}
		s.mutex.Unlock()
	}
}

func (s *server) gossip(peer string, batch []int) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	body := map[string]any{"type": "gossip", "values": batch}
	if _, err := s.node.SyncRPC(ctx, peer, body); err != nil {
		log.Printf("gossip failed: %v", err)
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.unacknowledged[peer] = slices.DeleteFunc(s.unacknowledged[peer], func(value int) bool {
		return slices.Contains(batch, value)
	})
}
