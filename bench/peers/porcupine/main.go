// Command porcupine checks JSONL histories with Porcupine, so that the
// benchmarks can compare it with this project's checker on the same files.
//
// It prints one line for each file: valid, invalid or unknown.
package main

import (
	"flag"
	"fmt"
	"log"

	"github.com/anishathalye/porcupine"
)

var verdicts = map[porcupine.CheckResult]string{
	porcupine.Ok:      "valid",
	porcupine.Illegal: "invalid",
	porcupine.Unknown: "unknown",
}

func main() {
	name := flag.String("model", "cas-register", "cas-register, fifo-queue or stack")
	timeout := flag.Duration("timeout", 0, "the time limit for each file; 0 means no limit")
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
		result := porcupine.CheckOperationsTimeout(object.model, operations, *timeout)
		fmt.Println(verdicts[result])
	}
}
