// A unique-ids node that uses the feature named by its first argument.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"net"
	"os"
	"os/exec"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var count = 0

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func nextID(node string) any {
	count++
	switch os.Args[1] {
	case "race":
		// Another handler can change the count while this handler logs.
		log.Println("generating an ID")
	case "println":
		println("the runtime prints this line itself")
	case "env":
		log.Printf("%q", os.Environ())
	case "pid":
		return []any{os.Getpid(), count}
	case "subprocess":
		must(exec.Command("date").Run())
	case "socket":
		// The network of Go's WASI port exists only inside the module.
		_, err := net.Dial("tcp", "127.0.0.1:1")
		must(err)
	case "symlink":
		if os.Symlink("a", "b") != nil {
			os.Exit(1)
		}
	case "spin":
		for time.Now().Year() > 0 {
		}
	case "bug":
		log.Println(exec.Command("date").Run())
		panic("a bug of the node")
	}
	return []any{node, count}
}

func handle(request message) {
	reply := map[string]any{
		"type":        request.Body["type"].(string) + "_ok",
		"in_reply_to": request.Body["msg_id"],
	}
	if request.Body["type"] == "generate" {
		reply["id"] = nextID(request.Dest)
	}
	must(json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, reply}))
}

func main() {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request message
		must(json.Unmarshal(lines.Bytes(), &request))
		go handle(request)
	}
}
