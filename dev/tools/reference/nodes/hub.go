// Passes each value to the first node, which sends a batch to all others every
// 450 ms. Like fly.io's Go library, it logs each message and handles it in a
// goroutine of its own. With the argument "in-order", it starts no goroutines
// for its messages.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"
)

type object = map[string]any

type message struct {
	Src, Dest string
	Body      json.RawMessage
}

var (
	state, output sync.Mutex
	nodes         []string
	known, fresh  = []int{}, []int{}
)

func send(src, dest string, body object) {
	line, _ := json.Marshal(object{"src": src, "dest": dest, "body": body})
	output.Lock()
	defer output.Unlock()
	os.Stdout.Write(append(line, '\n'))
}

func sendBatches() {
	for range time.Tick(450 * time.Millisecond) {
		state.Lock()
		values := fresh
		fresh = nil
		state.Unlock()
		if len(values) == 0 {
			continue
		}
		for _, peer := range nodes[1:] {
			send(nodes[0], peer, object{"type": "batch", "values": values})
		}
	}
}

func handle(m message) {
	var body struct {
		Type    string
		ID      int      `json:"msg_id"`
		NodeIDs []string `json:"node_ids"`
		Message int
		Values  []int
	}
	json.Unmarshal(m.Body, &body)
	reply := object{"type": body.Type + "_ok", "in_reply_to": body.ID}
	state.Lock()
	switch body.Type {
	case "init":
		nodes = body.NodeIDs
		if m.Dest == nodes[0] {
			go sendBatches()
		}
	case "batch":
		known = append(known, body.Values...)
	case "broadcast", "pass":
		if m.Dest == nodes[0] {
			known, fresh = append(known, body.Message), append(fresh, body.Message)
		} else {
			send(m.Dest, nodes[0], object{"type": "pass", "message": body.Message})
		}
	case "read":
		reply["messages"] = append([]int{}, known...)
	}
	state.Unlock()
	if body.Type != "batch" && body.Type != "pass" {
		send(m.Dest, m.Src, reply)
	}
}

func main() {
	isInOrder := len(os.Args) > 1 && os.Args[1] == "in-order"
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		log.Printf("Received %s", lines.Bytes())
		if isInOrder {
			handle(m)
		} else {
			go handle(m)
		}
	}
}
