// Solves stages 2, 3a, 5a, 6a and 7a under one lock. Releasing the lock at
// the marked gaps makes each answer wrong without causing a data race.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"slices"
	"sync"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

type reply = map[string]any

type request struct {
	Key, Value, From, To, Message, Msg any
	Offsets                            map[string]int
	Txn                                [][3]any
}

var (
	node      = maelstrom.NewNode()
	mutex     sync.Mutex
	lastID    int
	messages  = []any{}
	logs      = map[any][]any{}
	committed = map[string]int{}
	registers = map[any]any{}
)

func handle(kind string, handler func(request) reply) {
	node.Handle(kind, func(msg maelstrom.Message) error {
		var body request
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}
		mutex.Lock()
		defer mutex.Unlock()
		result := handler(body)
		if result["type"] == nil {
			result["type"] = kind + "_ok"
		}
		return node.Reply(msg, result)
	})
}

func main() {
	handle("generate", func(request) reply {
		id := lastID + 1
		// gap
		lastID = id
		return reply{"id": fmt.Sprint(node.ID(), "-", id)}
	})
	handle("topology", func(request) reply { return reply{} })
	handle("broadcast", func(body request) reply {
		known := slices.Clone(messages)
		// gap
		messages = append(known, body.Message)
		return reply{}
	})
	handle("send", func(body request) reply {
		offset := len(logs[body.Key])
		// gap
		logs[body.Key] = append(logs[body.Key], []any{offset, body.Msg})
		return reply{"offset": offset}
	})
	handle("poll", func(body request) reply {
		found := reply{}
		for key, from := range body.Offsets {
			if from < len(logs[key]) {
				found[key] = logs[key][from:]
			}
		}
		return reply{"msgs": found}
	})
	handle("commit_offsets", func(body request) reply {
		for key, offset := range body.Offsets {
			committed[key] = max(committed[key], offset)
		}
		return reply{}
	})
	handle("list_committed_offsets", func(request) reply {
		return reply{"offsets": committed}
	})
	handle("txn", func(body request) reply {
		for i, op := range body.Txn {
			// gap
			if op[0] == "r" {
				body.Txn[i][2] = registers[op[1]]
			} else {
				registers[op[1]] = op[2]
			}
		}
		return reply{"txn": body.Txn}
	})
	handle("read", func(body request) reply {
		if body.Key == nil {
			return reply{"messages": messages}
		}
		if registers[body.Key] == nil {
			return reply{"type": "error", "code": maelstrom.KeyDoesNotExist}
		}
		return reply{"value": registers[body.Key]}
	})
	handle("write", func(body request) reply {
		registers[body.Key] = body.Value
		return reply{}
	})
	handle("cas", func(body request) reply {
		if registers[body.Key] == nil {
			return reply{"type": "error", "code": maelstrom.KeyDoesNotExist}
		}
		if registers[body.Key] != body.From {
			return reply{"type": "error", "code": maelstrom.PreconditionFailed}
		}
		// gap
		registers[body.Key] = body.To
		return reply{}
	})
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}
