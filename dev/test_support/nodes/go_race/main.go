// A set node with a race that loses elements added during a save. Each Gosched
// call simulates a channel or lock operation that lets other goroutines run.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"runtime"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var fresh, saved = []any{}, []any{}

func save() {
	for range time.Tick(100 * time.Millisecond) {
		found := fresh
		runtime.Gosched()
		saved = append(saved, found...)
		fresh = []any{}
	}
}

func handle(request message) {
	reply := map[string]any{
		"type":        request.Body["type"].(string) + "_ok",
		"in_reply_to": request.Body["msg_id"],
	}
	switch request.Body["type"] {
	case "add":
		runtime.Gosched()
		fresh = append(fresh, request.Body["element"])
	case "read":
		reply["value"] = append(saved[:len(saved):len(saved)], fresh...)
	}
	json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, reply})
}

func main() {
	go save()
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request message
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			panic(err)
		}
		go handle(request)
	}
}
