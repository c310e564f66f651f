// A counter in one key of seq-kv. With the argument "poll", it reads that key ten
// times per second and thus catches up. Without it, a final read may be stale.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"time"
)

type object = map[string]any

type body struct {
	Type         string
	ID           int `json:"msg_id"`
	InReplyTo    int `json:"in_reply_to"`
	Delta, Value int
}

var (
	mu      sync.Mutex
	me      string
	lastID  int
	waiting = map[int]chan body{}
)

func send(dest string, fields object) {
	json.NewEncoder(os.Stdout).Encode(object{"src": me, "dest": dest, "body": fields})
}

func call(request object) body {
	reply := make(chan body, 1)
	mu.Lock()
	lastID++
	waiting[lastID] = reply
	request["msg_id"], request["key"] = lastID, "sum"
	mu.Unlock()
	send("seq-kv", request)
	return <-reply
}

// A missing key counts as 0.
func read() int { return call(object{"type": "read"}).Value }

func add(delta int) {
	for {
		sum := read()
		cas := object{"type": "cas", "from": sum, "to": sum + delta, "create_if_not_exists": true}
		if call(cas).Type == "cas_ok" {
			return
		}
	}
}

func handle(client string, request body) {
	reply := object{"type": request.Type + "_ok", "in_reply_to": request.ID}
	switch request.Type {
	case "add":
		add(request.Delta)
	case "read":
		reply["value"] = read()
	}
	send(client, reply)
	if request.Type == "init" && len(os.Args) > 1 {
		for range time.Tick(100 * time.Millisecond) {
			read()
		}
	}
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var message struct {
			Src, Dest string
			Body      body
		}
		json.Unmarshal(lines.Bytes(), &message)
		if message.Body.Type == "init" {
			me = message.Dest
		}
		if message.Src != "seq-kv" {
			go handle(message.Src, message.Body)
			continue
		}
		mu.Lock()
		waiting[message.Body.InReplyTo] <- message.Body
		delete(waiting, message.Body.InReplyTo)
		mu.Unlock()
	}
}
