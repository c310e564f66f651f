// Challenge 1: Echo. Check it with `glomers 1`.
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
	s.node.Handle("echo", s.handleEcho)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleEcho(msg maelstrom.Message) error {
	// Request: {"type": "echo", "echo": value}
	// Reply:   {"type": "echo_ok", "echo": value}
	var body struct {
		Echo any `json:"echo"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "echo is not implemented yet")
}
