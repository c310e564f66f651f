// Challenge 3: Broadcast. Check it with `glomers 3a`.
package main

import (
	"encoding/json"
	"log"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// server holds the state of one node. Its handlers run concurrently.
type server struct {
	node *maelstrom.Node
}

func main() {
	s := &server{node: maelstrom.NewNode()}
	s.node.Handle("topology", s.handleTopology)
	s.node.Handle("broadcast", s.handleBroadcast)
	s.node.Handle("read", s.handleRead)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleTopology(msg maelstrom.Message) error {
	// Request: {"type": "topology", "topology": {node: [neighbor, ...]}}
	// Reply:   {"type": "topology_ok"}
	// The node must reply, but it may ignore the suggested neighbors.
	return s.node.Reply(msg, map[string]any{"type": "topology_ok"})
}

func (s *server) handleBroadcast(msg maelstrom.Message) error {
	// Request: {"type": "broadcast", "message": integer}
	// Reply:   {"type": "broadcast_ok"}
	var body struct {
		Message int `json:"message"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "broadcast is not implemented yet")
}

func (s *server) handleRead(msg maelstrom.Message) error {
	// Request: {"type": "read"}
	// Reply:   {"type": "read_ok", "messages": [integer, ...]}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "read is not implemented yet")
}
