// An echo node that repeatedly sleeps for 100 ms and logs the elapsed time in
// ms, measured by both the wall clock and the monotonic clock.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"time"
)

func watch() {
	for {
		start := time.Now()
		time.Sleep(100 * time.Millisecond)
		end := time.Now()
		date := end.Round(0).Sub(start.Round(0))
		fmt.Fprintln(os.Stderr, date.Milliseconds(), end.Sub(start).Milliseconds())
	}
}

func main() {
	go watch()
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request struct {
			Src, Dest string
			Body      map[string]any
		}
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			panic(err)
		}
		request.Body["in_reply_to"] = request.Body["msg_id"]
		request.Body["type"] = request.Body["type"].(string) + "_ok"
		json.NewEncoder(os.Stdout).Encode(map[string]any{
			"src": request.Dest, "dest": request.Src, "body": request.Body,
		})
	}
}
