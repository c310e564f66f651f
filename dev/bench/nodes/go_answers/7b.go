// Stage 7b: linearizable key-value store on Raft. Every request, including a
// read, goes through the replicated log. Followers forward requests to the
// leader. All state is in memory, and the log is never compacted.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"math/rand"
	"slices"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const (
	tickInterval    = 50 * time.Millisecond
	electionTimeout = 500 * time.Millisecond
	forwardTimeout  = time.Second
	maxBatchSize    = 64
)

type role int

const (
	follower role = iota
	candidate
	leader
)

type command struct {
	Type  string `json:"type"`
	Key   int    `json:"key"`
	Value int    `json:"value"`
	From  int    `json:"from"`
	To    int    `json:"to"`
}

type entry struct {
	Term    int     `json:"term"`
	Command command `json:"command"`

	request *maelstrom.Message // set only on the node that must reply
}

type voteRequest struct {
	Type      string `json:"type"`
	Term      int    `json:"term"`
	LastIndex int    `json:"last_index"`
	LastTerm  int    `json:"last_term"`
}

type appendRequest struct {
	Type        string  `json:"type"`
	Term        int     `json:"term"`
	PrevIndex   int     `json:"prev_index"`
	PrevTerm    int     `json:"prev_term"`
	Entries     []entry `json:"entries"`
	CommitIndex int     `json:"commit_index"`
}

type peerReply struct {
	Type       string `json:"type"`
	Term       int    `json:"term"`
	Success    bool   `json:"success"`
	RetryIndex int    `json:"retry_index,omitempty"`
}

// Handlers, RPC callbacks and tickLoop lock mu. Other methods expect it held.
type server struct {
	node *maelstrom.Node

	mu               sync.Mutex
	peers            []string
	role             role
	term             int
	votedFor         string
	leaderID         string
	electionDeadline time.Time
	entries          []entry // index 0 is a placeholder
	commitIndex      int
	nextIndex        map[string]int
	matchIndex       map[string]int
	values           map[int]int
}

func (s *server) lastIndex() int { return len(s.entries) - 1 }
func (s *server) lastTerm() int  { return s.entries[s.lastIndex()].Term }
func (s *server) majority() int  { return len(s.node.NodeIDs())/2 + 1 }

func (s *server) resetElectionDeadline() {
	jitter := time.Duration(rand.Int63n(int64(electionTimeout)))
	s.electionDeadline = time.Now().Add(electionTimeout + jitter)
}

// observeTerm steps down if another node has a newer term.
func (s *server) observeTerm(term int) {
	if term > s.term {
		s.term, s.role = term, follower
		s.votedFor, s.leaderID = "", ""
	}
}

// call sends a request and runs onReply, unless the term has changed by then.
func (s *server) call(peer string, request any, onReply func(peerReply)) {
	term := s.term
	err := s.node.RPC(peer, request, func(msg maelstrom.Message) error {
		var reply peerReply
		if err := json.Unmarshal(msg.Body, &reply); err != nil {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.observeTerm(reply.Term)
		if s.term == term {
			onReply(reply)
		}
		return nil
	})
	if err != nil {
		log.Printf("call %s: %v", peer, err)
	}
}

func (s *server) tickLoop() {
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()
	for range ticker.C {
		s.mu.Lock()
		if s.role == leader {
			s.resetElectionDeadline()
			for _, peer := range s.peers {
				s.replicate(peer)
			}
		} else if time.Now().After(s.electionDeadline) {
			s.startElection()
		}
		s.mu.Unlock()
	}
}

func (s *server) startElection() {
	s.term++
	s.role, s.votedFor, s.leaderID = candidate, s.node.ID(), ""
	s.resetElectionDeadline()
	votes := 1
	request := voteRequest{Type: "request_vote", Term: s.term, LastIndex: s.lastIndex(), LastTerm: s.lastTerm()}
	for _, peer := range s.peers {
		s.call(peer, request, func(reply peerReply) {
			if reply.Success {
				votes++
			}
			if s.role == candidate && votes >= s.majority() {
				s.becomeLeader()
			}
		})
	}
}

func (s *server) becomeLeader() {
	log.Printf("leader for term %d", s.term)
	s.role, s.leaderID = leader, s.node.ID()
	s.nextIndex, s.matchIndex = map[string]int{}, map[string]int{}
	for _, peer := range s.peers {
		s.nextIndex[peer] = len(s.entries)
	}
}

func (s *server) replicate(peer string) {
	start := s.nextIndex[peer]
	end := min(start+maxBatchSize, len(s.entries))
	request := appendRequest{
		Type:        "append_entries",
		Term:        s.term,
		PrevIndex:   start - 1,
		PrevTerm:    s.entries[start-1].Term,
		Entries:     s.entries[start:end],
		CommitIndex: s.commitIndex,
	}
	s.call(peer, request, func(reply peerReply) {
		if !reply.Success {
			s.nextIndex[peer] = max(reply.RetryIndex, s.matchIndex[peer]+1)
			return
		}
		s.matchIndex[peer] = max(s.matchIndex[peer], end-1)
		s.nextIndex[peer] = s.matchIndex[peer] + 1
		s.advanceCommit()
	})
}

// advanceCommit commits up to the last entry of this term that a majority has.
func (s *server) advanceCommit() {
	matched := []int{s.lastIndex()}
	for _, peer := range s.peers {
		matched = append(matched, s.matchIndex[peer])
	}
	slices.Sort(matched)
	if index := matched[len(matched)-s.majority()]; s.entries[index].Term == s.term {
		s.commitThrough(index)
	}
}

func (s *server) commitThrough(index int) {
	for s.commitIndex < index {
		s.commitIndex++
		committed := s.entries[s.commitIndex]
		result := s.apply(committed.Command)
		if committed.request != nil {
			if err := s.node.Reply(*committed.request, result); err != nil {
				log.Printf("reply: %v", err)
			}
		}
	}
}

// apply runs a command on the store and returns the body of its reply.
func (s *server) apply(cmd command) any {
	value, exists := s.values[cmd.Key]
	switch {
	case cmd.Type == "write":
		s.values[cmd.Key] = cmd.Value
		return map[string]any{"type": "write_ok"}
	case !exists:
		return maelstrom.NewRPCError(maelstrom.KeyDoesNotExist, "key does not exist")
	case cmd.Type == "read":
		return map[string]any{"type": "read_ok", "value": value}
	case value != cmd.From:
		return maelstrom.NewRPCError(maelstrom.PreconditionFailed, "value does not match")
	default:
		s.values[cmd.Key] = cmd.To
		return map[string]any{"type": "cas_ok"}
	}
}

func (s *server) handleInit(maelstrom.Message) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, nodeID := range s.node.NodeIDs() {
		if nodeID != s.node.ID() {
			s.peers = append(s.peers, nodeID)
		}
	}
	s.resetElectionDeadline()
	go s.tickLoop()
	return nil
}

func (s *server) handleRequestVote(msg maelstrom.Message) error {
	var body voteRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.observeTerm(body.Term)
	upToDate := body.LastTerm > s.lastTerm() ||
		(body.LastTerm == s.lastTerm() && body.LastIndex >= s.lastIndex())
	granted := body.Term == s.term && upToDate && (s.votedFor == "" || s.votedFor == msg.Src)
	if granted {
		s.votedFor = msg.Src
		s.resetElectionDeadline()
	}
	return s.node.Reply(msg, peerReply{Type: "request_vote_ok", Term: s.term, Success: granted})
}

func (s *server) handleAppendEntries(msg maelstrom.Message) error {
	var body appendRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.observeTerm(body.Term)
	reply := peerReply{Type: "append_entries_ok", Term: s.term}
	if body.Term < s.term {
		return s.node.Reply(msg, reply)
	}
	s.role, s.leaderID = follower, msg.Src
	s.resetElectionDeadline()
	if body.PrevIndex > s.lastIndex() || s.entries[body.PrevIndex].Term != body.PrevTerm {
		reply.RetryIndex = s.commitIndex + 1
		return s.node.Reply(msg, reply)
	}
	for i, received := range body.Entries {
		index := body.PrevIndex + 1 + i
		if index > s.lastIndex() || s.entries[index].Term != received.Term {
			s.entries = append(s.entries[:index], received)
		}
	}
	s.commitThrough(min(body.CommitIndex, body.PrevIndex+len(body.Entries)))
	reply.Success = true
	return s.node.Reply(msg, reply)
}

func (s *server) handleCommand(msg maelstrom.Message) error {
	var cmd command
	if err := json.Unmarshal(msg.Body, &cmd); err != nil {
		return err
	}
	s.mu.Lock()
	if s.role == leader {
		s.entries = append(s.entries, entry{Term: s.term, Command: cmd, request: &msg})
		s.mu.Unlock()
		return nil // commitThrough sends the reply
	}
	leaderID := s.leaderID
	s.mu.Unlock()

	if leaderID == "" {
		return maelstrom.NewRPCError(maelstrom.TemporarilyUnavailable, "no known leader")
	}
	ctx, cancel := context.WithTimeout(context.Background(), forwardTimeout)
	defer cancel()
	reply, err := s.node.SyncRPC(ctx, leaderID, cmd)
	if errors.Is(err, context.DeadlineExceeded) {
		return maelstrom.NewRPCError(maelstrom.Timeout, "leader did not reply")
	}
	if err != nil {
		return err
	}
	return s.node.Reply(msg, reply.Body)
}

func main() {
	node := maelstrom.NewNode()
	s := &server{node: node, entries: make([]entry, 1), values: map[int]int{}}
	node.Handle("init", s.handleInit)
	node.Handle("request_vote", s.handleRequestVote)
	node.Handle("append_entries", s.handleAppendEntries)
	node.Handle("read", s.handleCommand)
	node.Handle("write", s.handleCommand)
	node.Handle("cas", s.handleCommand)
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
