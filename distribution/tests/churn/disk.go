package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// ownDisk puts the store on a file system in an image file.
func (s *server) ownDisk() {
	execute("mkfs.ext4", "-q", "-m", "0", s.file("disk"), "1G")
	succeed(os.Mkdir(s.store(), 0o755))
	s.mount()
	s.hasOwnDisk = true
}

func (s *server) mount() { execute("mount", "-o", "loop,noinit_itable", s.file("disk"), s.store()) }

func losePower(servers ...*server) {
	each(servers, (*server).pause)
	each(servers, (*server).crash)
	dropUnsyncedWrites(servers...)
}

// dropUnsyncedWrites replaces each disk by a copy of its image. What was not forced is only in the page
// cache of the mounted file system, so the copy lacks it.
func dropUnsyncedWrites(servers ...*server) {
	each(servers, func(s *server) { execute("cp", "--sparse=always", s.file("disk"), s.file("copy")) })
	each(servers, func(s *server) {
		execute("umount", s.store())
		succeed(os.Rename(s.file("copy"), s.file("disk")))
		s.mount()
	})
}

// fill takes all free space of a disk that ownDisk made.
func (s *server) fill() {
	filler := must(os.OpenFile(s.file("store/filler"), os.O_CREATE|os.O_WRONLY, 0o644))
	defer filler.Close()
	for at, piece := int64(0), int64(1<<29); piece >= 1024 && at < 1<<30; {
		if syscall.Fallocate(int(filler.Fd()), 0, at, piece) == nil {
			at += piece
		} else {
			piece /= 2
		}
	}
}

// unfill forces the directory, or a later power loss would bring the filler back.
func (s *server) unfill() {
	succeed(os.Remove(s.file("store/filler")))
	execute("sync", s.store())
}

// tamper changes the outcome of system calls for a while, in the notation of strace's inject.
func (s *server) tamper(calls, outcome string, length time.Duration, files ...string) {
	arguments := []string{"-f", "-qq", "-o", s.file("trace"), "-p", fmt.Sprint(s.process.Pid),
		"-e", "trace=" + calls, "-e", "signal=none", "-e", "inject=" + calls + ":" + outcome}
	for _, file := range files {
		arguments = append(arguments, "-P", file)
	}
	tracer := exec.Command("strace", arguments...)
	succeed(tracer.Start())
	time.Sleep(length)
	_ = tracer.Process.Signal(syscall.SIGINT) // it has ended if the server has
	_ = tracer.Wait()
	trace := must(os.ReadFile(s.file("trace")))
	hits := bytes.Count(trace, []byte("(INJECTED)")) + bytes.Count(trace, []byte("(DELAYED)"))
	log.Printf("%s: %s in %d calls of %s", s.name, outcome, hits, calls)
}

// filesWith returns the contents of the store's files that hold a text, and the errors of those that it could not read.
func (s *server) filesWith(text string) (files map[string][]byte, unread error) {
	files = map[string][]byte{}
	succeed(filepath.WalkDir(s.store(), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			var content []byte
			if content, err = os.ReadFile(path); bytes.Contains(content, []byte(text)) {
				files[path] = content
			}
		}
		unread = errors.Join(unread, err)
		return nil
	}))
	return files, unread
}

// damage changes each file of the store that holds a text, at a random place of that text.
func (s *server) damage(random *rand.Rand, text string, change func(file *os.File, at int64)) {
	files, err := s.filesWith(text) // a server that runs deletes files
	demand(len(files) > 0, "no file of %s holds %s; error %v", s.name, text, err)
	for _, path := range namesOf(files) {
		content, file := files[path], must(os.OpenFile(path, os.O_RDWR, 0))
		from := random.IntN(bytes.LastIndex(content, []byte(text)) + 1)
		change(file, int64(from+bytes.Index(content[from:], []byte(text))))
		succeed(file.Close())
	}
}

func flipBit(file *os.File, at int64) {
	one := make([]byte, 1)
	must(file.ReadAt(one, at))
	one[0] ^= 1 << rand.IntN(8)
	must(file.WriteAt(one, at))
}

func truncate(file *os.File, at int64) { succeed(file.Truncate(at)) }

func remove(file *os.File, _ int64) { succeed(os.Remove(file.Name())) }

// staleBlock overwrites a block with older content: the block before it, or zeros.
func staleBlock(file *os.File, at int64) {
	const block = 4096
	old := make([]byte, block)
	if at -= at % block; at > 0 {
		must(file.ReadAt(old, at-block))
	}
	must(file.WriteAt(old, at))
}
