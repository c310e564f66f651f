// Stage 6b: totally available transactions. A node applies a transaction
// locally and sends its writes to each peer until the peer acknowledges them.
// The writes share one Lamport timestamp and the newest write to a key wins,
// so all nodes order transactions in the same way and converge.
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

type version struct {
	Clock int    `json:"clock"`
	Node  string `json:"node"`
}

func (v version) newerThan(other version) bool {
	if v.Clock != other.Clock {
		return v.Clock > other.Clock
	}
	return v.Node > other.Node
}

type record struct {
	value   any
	version version
}

type replicateRequest struct {
	Type    string      `json:"type"`
	Version version     `json:"version"`
	Writes  map[int]any `json:"writes"`
}

type server struct {
	node *maelstrom.Node

	mu      sync.Mutex
	clock   int
	records map[int]record
}

// execute runs a transaction, fills in its reads and returns its writes.
func (s *server) execute(operations [][]any) (map[int]any, version) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clock++
	txnVersion := version{Clock: s.clock, Node: s.node.ID()}
	writes := map[int]any{}
	for _, operation := range operations {
		key := int(operation[1].(float64))
		switch operation[0] {
		case "r":
			operation[2] = s.records[key].value
		case "w":
			s.records[key] = record{value: operation[2], version: txnVersion}
			writes[key] = operation[2]
		}
	}
	return writes, txnVersion
}

func (s *server) replicate(peer string, request replicateRequest) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
		_, err := s.node.SyncRPC(ctx, peer, request)
		cancel()
		if err == nil {
			return
		}
		log.Printf("replicate to %s: %v", peer, err)
	}
}

func (s *server) handleTxn(msg maelstrom.Message) error {
	var body struct {
		Txn [][]any `json:"txn"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	writes, txnVersion := s.execute(body.Txn)
	if len(writes) > 0 {
		request := replicateRequest{Type: "replicate", Version: txnVersion, Writes: writes}
		for _, peer := range s.node.NodeIDs() {
			if peer != s.node.ID() {
				go s.replicate(peer, request)
			}
		}
	}
	return s.node.Reply(msg, map[string]any{"type": "txn_ok", "txn": body.Txn})
}

func (s *server) handleReplicate(msg maelstrom.Message) error {
	var body replicateRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mu.Lock()
	s.clock = max(s.clock, body.Version.Clock)
	for key, value := range body.Writes {
		if body.Version.newerThan(s.records[key].version) {
			s.records[key] = record{value: value, version: body.Version}
		}
	}
	s.mu.Unlock()
	return s.node.Reply(msg, map[string]any{"type": "replicate_ok"})
}

func main() {
	node := maelstrom.NewNode()
	s := &server{node: node, records: map[int]record{}}
	node.Handle("txn", s.handleTxn)
	node.Handle("replicate", s.handleReplicate)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
