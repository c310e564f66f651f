/** Tests that a panic is located in the program's own code. */
import assert from "node:assert/strict";
import { panicLocation } from "../../../hosts/output/goroutines.ts";

/** The folders of Go's packages and of the program's modules in some builds. */
const BUILDS = [
  { go: "/usr/local/go/src/", own: "/home/me/" },
  { go: "C:/Program Files/Go/src/", own: "C:/Users/me/src/" },
  { go: "", own: "" }, // With -trimpath.
];

const MAIN = "main.main OWN/node/cmd/main.go";
const LIBRARY =
  "github.com/jepsen-io/maelstrom/demo/go.(*Node).Run.func1 OWN/copy/node.go";

/** Stacks in which the frame with an asterisk is the innermost own one. */
const STACKS: Readonly<Record<string, readonly string[]>> = {
  "a standard package": ["regexp.MustCompile GO/regexp/regexp.go", `* ${MAIN}`],
  "nested standard packages": [
    "panic GO/runtime/panic.go",
    "text/template/parse.(*Tree).errorf GO/text/template/parse/parse.go",
    "slices.Max[...] GO/slices/sort.go",
    `* ${MAIN}`,
  ],
  "an inlined closure": [
    "panic GO/runtime/panic.go",
    "main.main.OnceFunc.func1 GO/sync/oncefunc.go",
    `* ${MAIN}`,
  ],
  "a module with a standard name": [
    "* container/store.Put OWN/container/store/store.go",
    "main.main OWN/container/main.go",
  ],
  "a package with a standard name": [
    "log.Panic GO/log/log.go",
    "* node/log.Append OWN/node/log/log.go",
    MAIN,
  ],
  "a handler outside main": [
    "hash/crc32.update GO/hash/crc32/crc32.go",
    "* node/server.(*Server).Echo OWN/node/server/server.go",
    LIBRARY,
  ],
  "a goroutine of WaitGroup.Go": [
    "sync.(*WaitGroup).Go.func1.1 GO/sync/waitgroup.go",
    "* node/server.Run.func1 OWN/node/server/server.go",
    "sync.(*WaitGroup).Go.func1 GO/sync/waitgroup.go",
  ],
};

for (const [place, stack] of Object.entries(STACKS)) {
  Deno.test(`a panic in ${place} is located in the program's own code`, () => {
    for (const { go, own } of BUILDS) {
      const trace = stack.map((frame, line) => {
        const [name, path] = frame.split(" ").slice(-2);
        const file = path.replace("GO/", go).replace("OWN/", own);
        return `${name}(...)\n\t${file}:${line} +0x1`;
      }).join("\n");
      const expected = stack.findIndex((frame) => frame.startsWith("*"));
      assert.equal(panicLocation(trace)?.line, expected, trace);
    }
  });
}
