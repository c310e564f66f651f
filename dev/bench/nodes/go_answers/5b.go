// Stage 5b: multi-node log. Each log is a list in lin-kv, and a message's
// offset is its index. Appends and commits use compare-and-set with retries.
package main

import (
	"context"
	"encoding/json"
	"log"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const (
	requestTimeout = 5 * time.Second
	logPrefix      = "log/"
	commitPrefix   = "commit/"
)

type offsetsRequest struct {
	Offsets map[string]int `json:"offsets"`
}

type server struct {
	node *maelstrom.Node
	kv   *maelstrom.KV
}

func isMissing(err error) bool {
	return maelstrom.ErrorCode(err) == maelstrom.KeyDoesNotExist
}

func isConflict(err error) bool {
	return maelstrom.ErrorCode(err) == maelstrom.PreconditionFailed
}

func (s *server) readLog(ctx context.Context, key string) ([]int, error) {
	messages := []int{}
	if err := s.kv.ReadInto(ctx, logPrefix+key, &messages); err != nil && !isMissing(err) {
		return nil, err
	}
	return messages, nil
}

// appendMessage adds a message to a log and returns its offset.
func (s *server) appendMessage(ctx context.Context, key string, message int) (int, error) {
	for {
		messages, err := s.readLog(ctx, key)
		if err != nil {
			return 0, err
		}
		err = s.kv.CompareAndSwap(ctx, logPrefix+key, messages, append(messages, message), true)
		if !isConflict(err) {
			return len(messages), err
		}
	}
}

// commit raises the committed offset of a log. It never lowers it.
func (s *server) commit(ctx context.Context, key string, offset int) error {
	for {
		current, err := s.kv.ReadInt(ctx, commitPrefix+key)
		if isMissing(err) {
			current = -1
		} else if err != nil {
			return err
		}
		if current >= offset {
			return nil
		}
		err = s.kv.CompareAndSwap(ctx, commitPrefix+key, current, offset, true)
		if !isConflict(err) {
			return err
		}
	}
}

func (s *server) handleSend(msg maelstrom.Message) error {
	var body struct {
		Key     string `json:"key"`
		Message int    `json:"msg"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	offset, err := s.appendMessage(ctx, body.Key, body.Message)
	if err != nil {
		return err
	}
	return s.node.Reply(msg, map[string]any{"type": "send_ok", "offset": offset})
}

func (s *server) handlePoll(msg maelstrom.Message) error {
	var body offsetsRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	entries := map[string][][2]int{}
	for key, start := range body.Offsets {
		messages, err := s.readLog(ctx, key)
		if err != nil {
			return err
		}
		for offset := start; offset < len(messages); offset++ {
			entries[key] = append(entries[key], [2]int{offset, messages[offset]})
		}
	}
	return s.node.Reply(msg, map[string]any{"type": "poll_ok", "msgs": entries})
}

func (s *server) handleCommitOffsets(msg maelstrom.Message) error {
	var body offsetsRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for key, offset := range body.Offsets {
		if err := s.commit(ctx, key, offset); err != nil {
			return err
		}
	}
	return s.node.Reply(msg, map[string]any{"type": "commit_offsets_ok"})
}

func (s *server) handleListCommittedOffsets(msg maelstrom.Message) error {
	var body struct {
		Keys []string `json:"keys"`
	}
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	offsets := map[string]int{}
	for _, key := range body.Keys {
		offset, err := s.kv.ReadInt(ctx, commitPrefix+key)
		if isMissing(err) {
			continue
		}
		if err != nil {
			return err
		}
		offsets[key] = offset
	}
	return s.node.Reply(msg, map[string]any{"type": "list_committed_offsets_ok", "offsets": offsets})
}

func main() {
	node := maelstrom.NewNode()
	s := &server{node: node, kv: maelstrom.NewLinKV(node)}
	node.Handle("send", s.handleSend)
	node.Handle("poll", s.handlePoll)
	node.Handle("commit_offsets", s.handleCommitOffsets)
	node.Handle("list_committed_offsets", s.handleListCommittedOffsets)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
