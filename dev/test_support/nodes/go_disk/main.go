// A set node that stores its elements in a file. The -how flag selects the
// method: "hasty" never syncs, "rename" replaces the file atomically on every
// add, and "careless" replaces it without syncing the directory.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	folder = flag.String("data-dir", "", "where the node may write")
	how    = flag.String("how", "", "how it does so")
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// read parses the complete lines of the file. A kill may have truncated the
// last line.
func read(path string) []any {
	elements := []any{}
	file, err := os.Open(path)
	if os.IsNotExist(err) {
		return elements
	}
	must(err)
	defer file.Close()
	lines := bufio.NewReader(file)
	for {
		line, err := lines.ReadString('\n')
		if err == io.EOF {
			return elements
		}
		must(err)
		var element any
		must(json.Unmarshal([]byte(line), &element))
		elements = append(elements, element)
	}
}

func write(path string, elements []any, doesSync bool) {
	file, err := os.Create(path)
	must(err)
	for _, element := range elements {
		_, err := fmt.Fprintln(file, element)
		must(err)
	}
	if doesSync {
		must(file.Sync())
	}
	must(file.Close())
}

func syncFolder(path string) {
	folder, err := os.Open(path)
	must(err)
	must(folder.Sync())
	must(folder.Close())
}

func main() {
	flag.Parse()
	var elements []any
	var path string
	var file *os.File
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var request message
		must(json.Unmarshal(lines.Bytes(), &request))
		reply := map[string]any{"in_reply_to": request.Body["msg_id"]}
		switch request.Body["type"] {
		case "init":
			own := filepath.Join(*folder, request.Dest)
			must(os.MkdirAll(own, 0o755))
			path = filepath.Join(own, "set")
			elements = read(path)
			// Rewrite the file, so that a truncated line does not merge with the next.
			write(path+".new", elements, true)
			must(os.Rename(path+".new", path))
			syncFolder(own)
			var err error
			file, err = os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0o644)
			must(err)
		case "add":
			elements = append(elements, request.Body["element"])
			switch *how {
			case "rename", "careless":
				write(path+".new", elements, true)
				must(os.Rename(path+".new", path))
				if *how == "rename" {
					syncFolder(filepath.Dir(path))
				}
			default:
				_, err := fmt.Fprintln(file, request.Body["element"])
				must(err)
				if *how != "hasty" {
					must(file.Sync())
				}
			}
		case "read":
			reply["value"] = elements
		}
		reply["type"] = request.Body["type"].(string) + "_ok"
		line, err := json.Marshal(message{request.Dest, request.Src, reply})
		must(err)
		fmt.Println(string(line))
	}
}
