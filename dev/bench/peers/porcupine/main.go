// Command porcupine checks JSONL histories with Porcupine, so that the
// benchmarks can compare it with this project's checker on the same files.
//
// It prints one line for each file: valid or invalid.
package main

import (
	"flag"
	"fmt"
	"log"

	"github.com/anishathalye/porcupine"
)

func main() {
	name := flag.String("model", "cas-register", "cas-register, fifo-queue, stack or revisions")
	flag.Parse()
	log.SetFlags(0)
	object, found := objects[*name]
	if !found {
		log.Fatalf("unknown model %s", *name)
	}
	for _, path := range flag.Args() {
		operations, err := readHistory(path, object)
		if err != nil {
			log.Fatalf("%s: %v", path, err)
		}
		if porcupine.CheckOperations(object.model, operations) {
			fmt.Println("valid")
		} else {
			fmt.Println("invalid")
		}
	}
}
