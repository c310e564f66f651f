package main

import (
	"maps"

	"github.com/anishathalye/porcupine"
)

// A store is the state of a key-value store with one revision counter.
type store struct {
	revision int
	values   map[string]int
}

// A storeOperation holds a request and, if it completed, its reply.
type storeOperation struct {
	f, key, from, to string
	value            int
	completed        bool
	revision         int
	deleted          int
	entries          map[string]int
}

func parseStoreOperation(call event, reply *event) any {
	request := call.Value.(map[string]any)
	op := storeOperation{f: call.F, value: integer(request["value"]), completed: reply != nil}
	op.key, _ = request["key"].(string)
	op.from, _ = request["from"].(string)
	op.to, _ = request["to"].(string)
	if reply == nil {
		return op
	}
	result := reply.Value.(map[string]any)
	op.revision = integer(result["revision"])
	op.deleted = integer(result["deleted"])
	op.entries = map[string]int{}
	entries, _ := result["entries"].([]any)
	for _, entry := range entries {
		fields := entry.(map[string]any)
		op.entries[fields["key"].(string)] = integer(fields["value"])
	}
	return op
}

// revisions is the model in ../revision_model.ts. Unlike that model, it has
// its own functions to compare and hash states.
var revisions = porcupine.Model{
	Init: func() any { return store{1, map[string]int{}} },
	Equal: func(a, b any) bool {
		left, right := a.(store), b.(store)
		return left.revision == right.revision && maps.Equal(left.values, right.values)
	},
	Hash: func(state any) uint64 {
		s := state.(store)
		hash := uint64(s.revision)
		// Values are unique, and a sum does not depend on the map's order.
		for _, value := range s.values {
			hash += hashElements([]int{value, value})
		}
		return hash
	},
	Step: func(state, input, _ any) (bool, any) {
		s, op := state.(store), input.(storeOperation)
		if op.f == "range" {
			return op.revision == s.revision && s.matches(op), s
		}
		changes := 0
		if _, exists := s.values[op.key]; exists || op.f == "put" {
			changes = 1
		}
		if op.completed && (op.revision != s.revision+changes || op.f == "delete" && op.deleted != changes) {
			return false, s
		}
		if changes == 0 {
			return true, s
		}
		next := store{s.revision + 1, maps.Clone(s.values)}
		if op.f == "put" {
			next.values[op.key] = op.value
		} else {
			delete(next.values, op.key)
		}
		return true, next
	},
}

// matches reports whether a range read returned exactly the entries in its range.
func (s store) matches(op storeOperation) bool {
	count := 0
	for key, value := range s.values {
		if op.from <= key && key <= op.to {
			if returned, found := op.entries[key]; !found || returned != value {
				return false
			}
			count++
		}
	}
	return count == len(op.entries)
}
