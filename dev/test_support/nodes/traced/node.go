// A broadcast and unique-ids node that handles each message in its own
// goroutine. The argument "no-retry" or "race" plants a bug.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

const retryInterval = 500 * time.Millisecond

type request struct {
	Src  string
	Body struct {
		Type    string
		MsgID   int      `json:"msg_id"`
		NodeID  string   `json:"node_id"`
		NodeIDs []string `json:"node_ids"`
		Message int
	}
}

type object = map[string]any

type delivery struct {
	peer  string
	value int
}

var (
	bug         string
	incarnation = time.Now().UnixNano()

	stateLock      sync.Mutex
	nodeID         string
	nodeIDs        []string
	values         = map[int]bool{}
	unacknowledged = map[delivery]bool{}
	counter        int
)

func send(dest string, body object) {
	message := object{"src": nodeID, "dest": dest, "body": body}
	if err := json.NewEncoder(os.Stdout).Encode(message); err != nil {
		log.Fatal(err)
	}
}

func nextID() string {
	if bug != "race" {
		stateLock.Lock()
		defer stateLock.Unlock()
	}
	number := counter
	log.Printf("generating ID %d", number)
	counter = number + 1
	return fmt.Sprintf("%s-%d-%d", nodeID, incarnation, number)
}

func retry() {
	for range time.Tick(retryInterval) {
		stateLock.Lock()
		for pending := range unacknowledged {
			send(pending.peer, object{"type": "gossip", "message": pending.value})
		}
		stateLock.Unlock()
	}
}

func handle(message request) {
	body := message.Body
	reply := object{"type": body.Type + "_ok", "in_reply_to": body.MsgID}
	if body.Type == "generate" {
		reply["id"] = nextID()
		send(message.Src, reply)
		return
	}
	stateLock.Lock()
	defer stateLock.Unlock()
	switch body.Type {
	case "init":
		nodeID = body.NodeID
		nodeIDs = body.NodeIDs
	case "broadcast":
		values[body.Message] = true
		for _, peer := range nodeIDs {
			if peer != nodeID {
				unacknowledged[delivery{peer, body.Message}] = true
				send(peer, object{"type": "gossip", "message": body.Message})
			}
		}
	case "gossip":
		values[body.Message] = true
		reply = object{"type": "gossip_ok", "message": body.Message}
	case "gossip_ok":
		delete(unacknowledged, delivery{message.Src, body.Message})
		return
	case "read":
		// The order of a map is random, so replays must reproduce it too.
		messages := []int{}
		for value := range values {
			messages = append(messages, value)
		}
		reply["messages"] = messages
	}
	send(message.Src, reply)
}

func main() {
	if len(os.Args) > 1 {
		bug = os.Args[1]
	}
	if bug != "no-retry" {
		go retry()
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var message request
		if err := json.Unmarshal(lines.Bytes(), &message); err != nil {
			log.Fatal(err)
		}
		go handle(message)
	}
}
