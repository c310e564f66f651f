// Challenge 6: Totally available transactions. Check it with `glomers 6a`.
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
	s.node.Handle("txn", s.handleTxn)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleTxn(msg maelstrom.Message) error {
	// Request: {"type": "txn", "txn": [["r", key, null], ["w", key, value], ...]}
	// Reply:   {"type": "txn_ok", "txn": [["r", key, value], ["w", key, value], ...]}
	var body struct {
		Txn [][3]any `json:"txn"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "txn is not implemented yet")
}
