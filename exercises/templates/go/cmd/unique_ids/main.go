// Challenge 2: Unique IDs. Check it with `glomers 2`.
package main

import (
	"log"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// server holds the state of one node. Its handlers run concurrently.
type server struct {
	node *maelstrom.Node
}

func main() {
	s := &server{node: maelstrom.NewNode()}
	s.node.Handle("generate", s.handleGenerate)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleGenerate(msg maelstrom.Message) error {
	// Request: {"type": "generate"}
	// Reply:   {"type": "generate_ok", "id": value}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "generate is not implemented yet")
}
