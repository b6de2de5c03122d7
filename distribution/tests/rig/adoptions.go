package rig

import (
	"io/fs"
	"path/filepath"
	"time"
)

// WatchAdoptions looks for chunk files that were segments, in all stores below a directory, until stop returns their number.
// Unlike a server's own counter, this one outlasts crashes. It misses files that last only a moment.
func WatchAdoptions(directory string) (stop func() int) {
	result := make(chan int)
	go func() {
		seen := map[string]bool{}
		for {
			// Errors are those of files that a server has just deleted.
			_ = filepath.WalkDir(directory, func(path string, _ fs.DirEntry, _ error) error {
				extension := filepath.Ext(path)
				if filepath.Base(filepath.Dir(path)) == "chunks" && (extension == ".cq4" || extension == ".seg") {
					seen[path] = true
				}
				return nil
			})
			select {
			case result <- len(seen):
				return
			case <-time.After(200 * time.Millisecond):
			}
		}
	}()
	return func() int { return <-result }
}
