// Challenge 5: Kafka-style log. Check it with `glomers 5a`.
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
	s.node.Handle("send", s.handleSend)
	s.node.Handle("poll", s.handlePoll)
	s.node.Handle("commit_offsets", s.handleCommitOffsets)
	s.node.Handle("list_committed_offsets", s.handleListCommittedOffsets)
	if err := s.node.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleSend(msg maelstrom.Message) error {
	// Request: {"type": "send", "key": string, "msg": integer}
	// Reply:   {"type": "send_ok", "offset": integer}
	var body struct {
		Key string `json:"key"`
		Msg int    `json:"msg"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "send is not implemented yet")
}

func (s *server) handlePoll(msg maelstrom.Message) error {
	// Request: {"type": "poll", "offsets": {key: offset}}
	// Reply:   {"type": "poll_ok", "msgs": {key: [[offset, msg], ...]}}
	var body struct {
		Offsets map[string]int `json:"offsets"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "poll is not implemented yet")
}

func (s *server) handleCommitOffsets(msg maelstrom.Message) error {
	// Request: {"type": "commit_offsets", "offsets": {key: offset}}
	// Reply:   {"type": "commit_offsets_ok"}
	var body struct {
		Offsets map[string]int `json:"offsets"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "commit_offsets is not implemented yet")
}

func (s *server) handleListCommittedOffsets(msg maelstrom.Message) error {
	// Request: {"type": "list_committed_offsets", "keys": [key, ...]}
	// Reply:   {"type": "list_committed_offsets_ok", "offsets": {key: offset}}
	var body struct {
		Keys []string `json:"keys"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	return maelstrom.NewRPCError(maelstrom.NotSupported, "list_committed_offsets is not implemented yet")
}
