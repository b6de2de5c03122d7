package rig

import (
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed clock/step.c
var clockShim string

// BuildClockShim compiles the library that the clocks in a directory need.
func BuildClockShim(directory string) error {
	command := exec.Command("cc", "-O2", "-shared", "-fPIC", "-o", filepath.Join(directory, "step.so"), "-xc", "-", "-ldl")
	command.Stdin = strings.NewReader(clockShim)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("compiling the clock shim: %w: %s", err, output)
	}
	return nil
}

// A Clock is a file that shifts the wall clock of a dynamically linked server. Set it before the server starts.
type Clock string

// Environment makes a process follow the clock.
func (c Clock) Environment() []string {
	return []string{"LD_PRELOAD=" + filepath.Dir(string(c)) + "/step.so " + os.Getenv("LD_PRELOAD"), "CLOCK_STEP_FILE=" + string(c)}
}

// Set writes in place, because the server has mapped the file.
func (c Clock) Set(hoursAhead int) error {
	file, err := os.OpenFile(string(c), os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(binary.Write(file, binary.NativeEndian, int64(hoursAhead)*3600), file.Close())
}
