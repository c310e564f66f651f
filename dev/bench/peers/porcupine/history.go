package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

// An event is one line of a history file.
type event struct {
	Type    string `json:"type"`
	Process int    `json:"process"`
	F       string `json:"f"`
	Value   any    `json:"value"`
}

// An invocation is an event of type invoke, with its line number.
type invocation struct {
	event
	line int64
}

// never is the return time of an indeterminate operation. Such an operation may
// take effect at any time after its invocation. If it is ordered after all
// completed operations, it has no visible effect.
const never = math.MaxInt64

// readHistory pairs each invocation with its completion. Line numbers serve as
// timestamps. Failed operations and indeterminate reads are left out, because
// they neither change nor observe the state.
func readHistory(path string, object object) ([]porcupine.Operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	var operations []porcupine.Operation
	addIndeterminate := func(call invocation) {
		if call.F != "read" {
			input := object.parse(call.event, nil)
			operations = append(operations, porcupine.Operation{Input: input, Call: call.line, Return: never})
		}
	}
	pending := map[int]invocation{}
	scanner := bufio.NewScanner(file)
	for line := int64(1); scanner.Scan(); line++ {
		var e event
		if err := json.Unmarshal(scanner.Bytes(), &e); err != nil {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		if e.Type == "invoke" {
			pending[e.Process] = invocation{e, line}
			continue
		}
		call, found := pending[e.Process]
		if !found {
			return nil, fmt.Errorf("line %d: a completion has no invocation", line)
		}
		delete(pending, e.Process)
		switch e.Type {
		case "ok":
			input := object.parse(call.event, &e)
			operations = append(operations, porcupine.Operation{Input: input, Call: call.line, Return: line})
		case "info":
			addIndeterminate(call)
		}
	}
	for _, call := range pending {
		addIndeterminate(call)
	}
	return operations, scanner.Err()
}
