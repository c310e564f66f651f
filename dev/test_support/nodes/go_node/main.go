// A node for the echo and unique-ids workloads. If it is given an argument, it
// panics on the first request after init.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"os"
	"os/signal"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func main() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	file, err := os.Create("/tmp/node.log")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Fprintln(file, "a log beside stderr")
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	ticks := 0
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			ticks++
		}
	}()
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request message
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			log.Fatal(err)
		}
		body := request.Body
		if body["type"] != "init" && len(os.Args) > 1 {
			var none map[string]int
			none["x"] = 1
		}
		if body["type"] == "generate" {
			time.Sleep(10 * time.Millisecond)
			body["id"] = fmt.Sprint(random.Int63(), ticks)
		}
		body["in_reply_to"] = body["msg_id"]
		body["type"] = body["type"].(string) + "_ok"
		line, _ := json.Marshal(message{request.Dest, request.Src, body})
		fmt.Println(string(line))
	}
}
