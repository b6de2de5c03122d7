package main

import (
	"bytes"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// ownDisk puts the store on a file system in an image file.
func (s *server) ownDisk() {
	command("mkfs.ext4", "-q", "-m", "0", s.path("disk"), "1G")
	s.mount()
}

func (s *server) mount() { command("mount", "-o", "loop,noinit_itable", s.path("disk"), s.store()) }

// losePower replaces each disk by a copy of its image. What was not forced is only in the page
// cache of the mounted file system, so the copy lacks it.
func losePower(servers ...*server) {
	each(servers, (*server).pause)
	each(servers, (*server).kill)
	each(servers, func(s *server) { command("cp", "--sparse=always", s.path("disk"), s.path("copy")) })
	each(servers, func(s *server) {
		command("umount", s.store())
		check(os.Rename(s.path("copy"), s.path("disk")))
		s.mount()
	})
}

// fill takes all free space of a disk that ownDisk made.
func (s *server) fill() {
	filler := must(os.Create(s.path("store/filler")))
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
	check(os.Remove(s.path("store/filler")))
	command("sync", s.store())
}

// tamper changes the outcome of system calls for a while, in the notation of strace's inject.
func (s *server) tamper(calls, outcome string, length time.Duration, files ...string) {
	arguments := []string{"-f", "-qq", "-o", s.path("trace"), "-p", s.pid(),
		"-e", "trace=" + calls, "-e", "signal=none", "-e", "inject=" + calls + ":" + outcome}
	for _, file := range files {
		arguments = append(arguments, "-P", file)
	}
	tracer := exec.Command("strace", arguments...)
	check(tracer.Start())
	time.Sleep(length)
	_ = tracer.Process.Signal(syscall.SIGINT) // it has ended if the server has
	_ = tracer.Wait()
	trace := must(os.ReadFile(s.path("trace")))
	hits := bytes.Count(trace, []byte("(INJECTED)")) + bytes.Count(trace, []byte("(DELAYED)"))
	log.Printf("%s: %s in %d calls of %s", s.name, outcome, hits, calls)
}

// damage changes each file of the store that holds a text, at a random place of that text.
func (s *server) damage(text string, change func(file *os.File, at int64)) {
	files := 0
	check(filepath.WalkDir(s.store(), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil // a server that runs deletes files
		}
		content, _ := os.ReadFile(path)
		if last := bytes.LastIndex(content, []byte(text)); last >= 0 {
			from := random.Intn(last + 1)
			file := must(os.OpenFile(path, os.O_RDWR, 0))
			defer file.Close()
			change(file, int64(from+bytes.Index(content[from:], []byte(text))))
			files++
		}
		return nil
	}))
	if files == 0 {
		panic("no file of " + s.name + " holds " + text)
	}
}

func flipBit(file *os.File, at int64) {
	one := make([]byte, 1)
	must(file.ReadAt(one, at))
	one[0] ^= 1 << random.Intn(8)
	must(file.WriteAt(one, at))
}

func truncate(file *os.File, at int64) { check(file.Truncate(at)) }

func remove(file *os.File, _ int64) { check(os.Remove(file.Name())) }

// staleBlock overwrites a block with older content: the block before it, or zeros.
func staleBlock(file *os.File, at int64) {
	const block = 4096
	old := make([]byte, block)
	if at -= at % block; at > 0 {
		must(file.ReadAt(old, at-block))
	}
	must(file.WriteAt(old, at))
}
