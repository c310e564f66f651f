// Command insert_pauses writes an overlay for `go build`, in which a program
// pauses before it uses a lock, an atomic variable or a channel. Every line
// keeps its number.
//
// Usage: insert_pauses OUTPUT_FOLDER PACKAGE
package main

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

//go:embed pauses.go
var pausesSource string

// The functions of the package sync that begin no access to shared state.
var unpaused = regexp.MustCompile(`Unlock$|sync\.(WaitGroup|Pool|Once|Cond|New)`)

// The versions of the language that lack generic functions.
var beforeGenerics = regexp.MustCompile(`^(1\.(\d|1[0-7])(\.\d+)?)?$`)

var constraint = regexp.MustCompile(`(?m)^//go:build `)

var positions = token.NewFileSet()

// A listedPackage is an entry in the output of `go list`.
type listedPackage struct {
	Name, ImportPath, Dir, Export string
	GoFiles, CgoFiles             []string
	Module                        *module
}

type module struct {
	Main               bool
	Version, GoVersion string
	Replace            *module
}

// isLocal reports whether a module is the user's own, and not a download.
func (m *module) isLocal() bool {
	return m != nil && (m.Main || m.Replace != nil && m.Replace.Version == "")
}

func main() {
	folder, program := os.Args[1], os.Args[2]
	list := exec.Command("go", "list", "-buildvcs=false", "-deps", "-export", "-json", program)
	list.Stderr = os.Stderr
	listing, err := list.Output()
	check(err)

	packages := map[string]listedPackage{}
	imports := importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(packages[path].Export)
	})
	overlay := map[string]string{}
	// Each package is listed after its dependencies.
	for decoder := json.NewDecoder(bytes.NewReader(listing)); decoder.More(); {
		var listed listedPackage
		check(decoder.Decode(&listed))
		packages[listed.ImportPath] = listed
		// A program that is named by its file belongs to no module.
		if !listed.Module.isLocal() && listed.ImportPath != "command-line-arguments" {
			continue
		}
		for path, text := range rewrite(listed, imports) {
			text = withGenerics(text, path, listed.Module)
			overlay[path] = filepath.Join(folder, fmt.Sprintf("%d.go", len(overlay)))
			check(os.WriteFile(overlay[path], []byte(text), 0o666))
		}
	}
	encoded, err := json.Marshal(map[string]interface{}{"Replace": overlay})
	check(err)
	check(os.WriteFile(filepath.Join(folder, "overlay.json"), encoded, 0o666))
}

// rewrite returns the new texts of a package's files, by path.
func rewrite(listed listedPackage, imports types.Importer) map[string]string {
	var files []*ast.File
	for _, name := range append(listed.GoFiles, listed.CgoFiles...) {
		file, err := parser.ParseFile(positions, filepath.Join(listed.Dir, name), nil, 0)
		check(err)
		files = append(files, file)
	}
	editor := editor{insertions: map[token.Pos]string{}}
	editor.Types = map[ast.Expr]types.TypeAndValue{}
	editor.Uses = map[*ast.Ident]types.Object{}
	config := types.Config{Importer: imports, FakeImportC: true, Error: func(err error) {
		// The types of C are unknown here, and the pauses do not need them.
		if len(listed.CgoFiles) == 0 {
			check(err)
		}
	}}
	config.Check(listed.ImportPath, positions, files, &editor.Info)

	texts := map[string]string{}
	for _, file := range files {
		ast.Inspect(file, editor.visit)
		source := positions.File(file.Pos())
		texts[source.Name()] = editor.apply(source)
	}
	blanks := strings.NewReplacer("PACKAGE", listed.Name, "PLACES", fmt.Sprint(editor.places))
	texts[filepath.Join(listed.Dir, "glomers_pauses.go")] = blanks.Replace(pausesSource)
	return texts
}

// An editor collects the pauses of one package.
type editor struct {
	types.Info
	insertions map[token.Pos]string
	places     int
}

func (e *editor) visit(node ast.Node) bool {
	var statements []ast.Stmt
	switch node := node.(type) {
	case *ast.BlockStmt:
		statements = node.List
	case *ast.CaseClause:
		statements = node.Body
	case *ast.CommClause:
		statements = node.Body
	}
	for _, statement := range statements {
		e.addPauses(statement)
	}
	return true
}

// addPauses pauses before a statement that synchronizes, and between its steps,
// as in x.Store(x.Load() + 1).
func (e *editor) addPauses(statement ast.Stmt) {
	steps := e.stepsOf(statement)
	last, replies := token.NoPos, false
	var final ast.Node
	for _, step := range steps {
		if e.synchronizes(step) && step.End() > last {
			final, last = step, step.End()
		}
		callee := e.callee(step)
		replies = replies || callee != nil && callee.Name() == "Reply"
	}
	if replies {
		e.insertPause(statement, "glomersPauseReply(%d); ")
	}
	if final == nil {
		return
	}
	e.insertPause(statement, "glomersPause(%d); ")
	for _, step := range steps {
		if step != final && step.End() <= last && e.hasOneValue(step) {
			e.insertPause(step, " glomersPauseAfter(%d, ")
			e.insertions[step.End()] += ")"
		}
	}
}

// stepsOf lists the calls and channel operations that a statement performs
// itself, outside of its blocks.
func (e *editor) stepsOf(statement ast.Stmt) (steps []ast.Node) {
	ast.Inspect(statement, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause, *ast.DeferStmt, *ast.GoStmt:
			return false
		case *ast.SendStmt, *ast.SelectStmt:
			steps = append(steps, node)
		case *ast.UnaryExpr:
			if node.Op == token.ARROW {
				steps = append(steps, node)
			}
		case *ast.CallExpr:
			// Conversions and built-in functions are not values.
			if e.Types[node.Fun].IsValue() {
				steps = append(steps, node)
			}
		}
		return true
	})
	return steps
}

func (e *editor) synchronizes(step ast.Node) bool {
	if _, isCall := step.(*ast.CallExpr); !isCall {
		return true
	}
	callee := e.callee(step)
	if callee == nil || callee.Pkg() == nil || unpaused.MatchString(callee.FullName()) {
		return false
	}
	// Other libraries follow the names of the standard one.
	library, name := callee.Pkg().Name(), callee.Name()
	return strings.HasSuffix(library, "sync") || library == "atomic" || name == "Lock" || name == "RLock"
}

// callee returns the method or the imported function that a step calls, or nil.
func (e *editor) callee(step ast.Node) (function *types.Func) {
	if call, isCall := step.(*ast.CallExpr); isCall {
		if selector, isSelector := call.Fun.(*ast.SelectorExpr); isSelector {
			function, _ = e.Uses[selector.Sel].(*types.Func)
		}
	}
	return function
}

func (e *editor) hasOneValue(step ast.Node) bool {
	expression, _ := step.(ast.Expr)
	result := e.Types[expression]
	_, isTuple := result.Type.(*types.Tuple)
	return result.IsValue() && !isTuple
}

func (e *editor) insertPause(before ast.Node, format string) {
	e.insertions[before.Pos()] += fmt.Sprintf(format, e.places)
	e.places++
}

// apply returns the text of a file with its pauses.
func (e *editor) apply(file *token.File) string {
	original, err := os.ReadFile(file.Name())
	check(err)
	var text strings.Builder
	for offset, character := range original {
		text.WriteString(e.insertions[file.Pos(offset)])
		text.WriteByte(character)
	}
	return text.String()
}

// withGenerics raises a file's version of the language, if it has to.
func withGenerics(text, path string, owner *module) string {
	if owner == nil || !beforeGenerics.MatchString(owner.GoVersion) {
		return text
	}
	// A file may have only one constraint, and its own is known to be met.
	text = constraint.ReplaceAllString(strings.TrimPrefix(text, "\uFEFF"), "//")
	return "//go:build go1.21\n\n//line " + path + ":1\n" + text
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
