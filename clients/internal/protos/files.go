package protos

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/options"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// Read reads .proto files with their imports, and descriptor sets.
func Read(paths []string) (*Set, error) {
	all, err := readAll(paths)
	if err != nil {
		return nil, err
	}
	return all.link(), nil
}

// Needed returns the paths, and those of the files that they import.
func Needed(paths []string) []string {
	all, _ := readAll(paths) // the files that cannot be read are among the paths
	needed := slices.Clone(paths)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if filepath.IsAbs(name) && !slices.Contains(needed, name) {
			needed = append(needed, name)
		}
	}
	return needed
}

// readAll names each .proto file by its path.
func readAll(paths []string) (sources, error) {
	all := make(sources)
	for queue := slices.Clone(paths); len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		if all[path] != nil {
			continue
		}
		text, err := readFile(path)
		if err != nil {
			return all, err
		}
		if !strings.EqualFold(filepath.Ext(path), ".proto") {
			var set descriptorpb.FileDescriptorSet
			if proto.Unmarshal(text, &set) != nil || len(set.File) == 0 {
				return all, fmt.Errorf("%s is neither a .proto file nor a descriptor set of protoc or buf", path)
			}
			for _, file := range set.File {
				all[file.GetName()] = file
			}
			continue
		}
		if all[path], err = parse(path, text); err != nil {
			return all, err
		}
		imports := all[path].Dependency
		for i, name := range imports {
			if found := locate(name, path, paths); found != "" && found != path && !slices.Contains(imports, found) {
				imports[i], queue = found, append(queue, found)
			}
		}
	}
	return all, nil
}

const mostBytes = 16 << 20

func readFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, mostBytes+1))
	if len(text) > mostBytes {
		return nil, fmt.Errorf("%s has more than %d MiB", path, mostBytes>>20)
	}
	return text, err
}

// parse does not resolve names, so it needs none of the imports.
func parse(path string, text []byte) (*descriptorpb.FileDescriptorProto, error) {
	problems := reporter.NewHandler(nil)
	tree, err := parser.Parse(path, bytes.NewReader(text), problems)
	if err != nil {
		return nil, err
	}
	file, err := parser.ResultFromAST(tree, true, problems)
	if err == nil {
		_, err = options.InterpretUnlinkedOptions(file) // json_name, allow_alias and the like
	}
	if err != nil {
		return nil, err
	}
	return file.FileDescriptorProto(), nil
}

// locate returns the path of an import, or "". The root of the imports may be any folder above the
// file, and a checkout often lacks the first folders of their names.
func locate(name, from string, named []string) string {
	if strings.HasPrefix(name, "google/protobuf/") {
		return "" // schism has them
	}
	for rest, more := name, true; more; _, rest, more = strings.Cut(rest, "/") {
		for _, path := range named {
			if strings.HasSuffix(path, "/"+rest) && path != from {
				return path
			}
		}
		for dir, below := filepath.Dir(from), from; dir != below; dir, below = filepath.Dir(dir), dir {
			if info, err := os.Stat(filepath.Join(dir, rest)); err == nil && info.Mode().IsRegular() {
				return filepath.Join(dir, rest)
			}
		}
	}
	return ""
}
