// A simple broadcast that resends each value to every peer until it is
// acknowledged. eager_broadcast.ts is the TypeScript version.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"time"
)

type body struct {
	Type      string              `json:"type"`
	MsgID     int                 `json:"msg_id,omitempty"`
	InReplyTo int                 `json:"in_reply_to,omitempty"`
	NodeID    string              `json:"node_id,omitempty"`
	NodeIDs   []string            `json:"node_ids,omitempty"`
	Message   int                 `json:"message,omitempty"`
	Messages  *[]int              `json:"messages,omitempty"`
	Topology  map[string][]string `json:"topology,omitempty"`
}

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

type link struct {
	peer  string
	value int
}

var (
	mutex  sync.Mutex
	id     string
	peers  []string
	values = []int{}
	known  = map[int]bool{}
	unsent = map[link]time.Time{}
	output = json.NewEncoder(os.Stdout)
)

// The caller must hold the mutex.
func send(dest string, body body) {
	output.Encode(message{id, dest, body})
}

func learn(value int) bool {
	if known[value] {
		return false
	}
	known[value] = true
	values = append(values, value)
	return true
}

func handle(it message) {
	mutex.Lock()
	defer mutex.Unlock()
	asked := it.Body
	reply := body{Type: asked.Type + "_ok", InReplyTo: asked.MsgID}
	switch asked.Type {
	case "init":
		id = asked.NodeID
		for _, peer := range asked.NodeIDs {
			if peer != id {
				peers = append(peers, peer)
			}
		}
	case "broadcast":
		if learn(asked.Message) {
			for _, peer := range peers {
				unsent[link{peer, asked.Message}] = time.Now()
				send(peer, body{Type: "value", Message: asked.Message})
			}
		}
	case "value":
		learn(asked.Message)
		reply.Message = asked.Message
	case "value_ok":
		delete(unsent, link{it.Src, asked.Message})
		return
	case "read":
		reply.Messages = &values
	}
	send(it.Src, reply)
}

func main() {
	go func() {
		for range time.Tick(time.Second) {
			mutex.Lock()
			for link, since := range unsent {
				if time.Since(since) > time.Second {
					send(link.peer, body{Type: "value", Message: link.value})
				}
			}
			mutex.Unlock()
		}
	}()
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var it message
		if err := json.Unmarshal(lines.Bytes(), &it); err != nil {
			panic(err)
		}
		go handle(it)
	}
}
