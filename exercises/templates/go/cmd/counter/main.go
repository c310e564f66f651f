// Challenge 4: Grow-only counter. Check it with `glomers 4`.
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
	s.node.Handle("add", s.handleAdd)
	s.node.Handle("read", s.handleRead)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleAdd(msg maelstrom.Message) error {
	// Request: {"type": "add", "delta": integer}
	// Reply:   {"type": "add_ok"}
	var body struct {
		Delta int `json:"delta"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "add is not implemented yet")
}

func (s *server) handleRead(msg maelstrom.Message) error {
	// Request: {"type": "read"}
	// Reply:   {"type": "read_ok", "value": integer}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "read is not implemented yet")
}
