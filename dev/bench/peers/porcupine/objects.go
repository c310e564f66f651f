package main

import (
	"slices"

	"github.com/anishathalye/porcupine"
)

// An operation holds the arguments and the result of one request. Keys and
// values are non-negative integers.
type operation struct {
	f     string
	key   int
	value int
	// expected is the value that a compare-and-set requires.
	expected int
	// completed is false if the outcome is indeterminate.
	completed bool
}

// An object is a Porcupine model, together with a parser for its operations.
type object struct {
	model porcupine.Model
	// parse receives a nil reply if the outcome is indeterminate.
	parse func(call event, reply *event) any
}

var objects = map[string]object{
	"cas-register": {registers, fromLastEvent(parseRegisterOperation)},
	"fifo-queue":   {collection("enqueue", takeFirst), fromLastEvent(parseCollectionOperation)},
	"stack":        {collection("push", takeLast), fromLastEvent(parseCollectionOperation)},
	"revisions":    {revisions, parseStoreOperation},
}

// fromLastEvent adapts a parser for operations whose replies repeat the request.
func fromLastEvent(parse func(e event, completed bool) operation) func(event, *event) any {
	return func(call event, reply *event) any {
		if reply == nil {
			return parse(call, false)
		}
		return parse(*reply, true)
	}
}

// nothing represents JSON's null: an unwritten register or an empty collection.
const nothing = -1

func integer(value any) int {
	if value == nil {
		return nothing
	}
	return int(value.(float64))
}

// parseRegisterOperation reads [key, value], or [key, [from, to]] for cas.
func parseRegisterOperation(e event, completed bool) operation {
	pair := e.Value.([]any)
	op := operation{f: e.F, key: integer(pair[0]), completed: completed}
	if e.F == "cas" {
		change := pair[1].([]any)
		op.expected = integer(change[0])
		op.value = integer(change[1])
	} else {
		op.value = integer(pair[1])
	}
	return op
}

func parseCollectionOperation(e event, completed bool) operation {
	return operation{f: e.F, value: integer(e.Value), completed: completed}
}

var registers = porcupine.Model{
	Partition: partitionByKey,
	Init:      func() any { return nothing },
	Hash:      func(state any) uint64 { return uint64(state.(int)) },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(operation)
		switch op.f {
		case "read":
			return state.(int) == op.value, state
		case "write":
			return true, op.value
		}
		if state.(int) == op.expected {
			return true, op.value
		}
		// An indeterminate compare-and-set may have been rejected.
		return !op.completed, state
	},
}

func partitionByKey(history []porcupine.Operation) [][]porcupine.Operation {
	var parts [][]porcupine.Operation
	indices := map[int]int{}
	for _, op := range history {
		key := op.Input.(operation).key
		index, found := indices[key]
		if !found {
			index = len(parts)
			indices[key] = index
			parts = append(parts, nil)
		}
		parts[index] = append(parts[index], op)
	}
	return parts
}

func takeFirst(elements []int) (int, []int) {
	return elements[0], elements[1:]
}

func takeLast(elements []int) (int, []int) {
	last := len(elements) - 1
	return elements[last], elements[:last]
}

// collection returns the model of a queue or a stack. The function named add
// appends an element, and any other function removes the element that take
// selects.
func collection(add string, take func([]int) (int, []int)) porcupine.Model {
	return porcupine.Model{
		Init:  func() any { return []int{} },
		Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
		Hash:  func(state any) uint64 { return hashElements(state.([]int)) },
		Step: func(state, input, _ any) (bool, any) {
			elements := state.([]int)
			op := input.(operation)
			if op.f == add {
				// Clip forces a copy, because Porcupine keeps earlier states.
				return true, append(slices.Clip(elements), op.value)
			}
			taken := nothing
			if len(elements) > 0 {
				taken, elements = take(elements)
			}
			return !op.completed || taken == op.value, elements
		},
	}
}

// hashElements applies FNV-1a to whole integers instead of bytes.
func hashElements(elements []int) uint64 {
	const offsetBasis, prime = 14695981039346656037, 1099511628211
	hash := uint64(offsetBasis)
	for _, element := range elements {
		hash = (hash ^ uint64(element)) * prime
	}
	return hash
}
