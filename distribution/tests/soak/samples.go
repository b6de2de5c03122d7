package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"time"
)

type figure struct{ name, title string }

var (
	liveHeap    = figure{"heap", "Live heap (MiB)"}
	resident    = figure{"resident", "Resident memory (MiB)"}
	threads     = figure{"threads", "Threads"}
	descriptors = figure{"descriptors", "File descriptors"}
	disk        = figure{"disk", "Disk use (MiB)"}
	buffers     = figure{"buffers", "Direct memory (MiB)"}
	loaders     = figure{"loaders", "Class loaders"}
	burst       = figure{"burst", "Time of a burst (ms)"}
	p99         = figure{"p99", "p99 of publishes (ms)"}
	cpu         = figure{"cpu", "CPU use (% of a core)"}
	stolen      = figure{"steal", "CPU steal (% of a core)"}
	sortTime    = figure{"sort", "CPU time of a sort (µs)"}
	fsyncTime   = figure{"fsync", "p99 of an fsync (ms)"}

	judged = []figure{liveHeap, resident, threads, descriptors, disk, p99, buffers, loaders, burst}
	// The other figures only explain a change of the p99.
	figures = slices.Concat(judged, []figure{cpu, stolen, sortTime, fsyncTime})
	sources = []string{"steady", "reloaded", "restarted", "leaf", "archive", "clients", "machine"}
)

type sample struct {
	figure         figure
	source         string
	minutes, value float64
}

const mebibyte, histogramLines = 1 << 20, 500

// takeSample also appends to the CSV file, so that a run can be watched.
func (r *run) takeSample(cycle uint64) (failures error) {
	file, err := os.OpenFile(r.path("samples.csv"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	if cycle == 1 {
		_, failures = fmt.Fprintln(file, "minutes,figure,source,value")
	}
	minutes := time.Since(r.begin).Minutes()
	into := func(f figure, source string) func(float64, error) {
		return func(value float64, err error) {
			if err == nil {
				r.samples = append(r.samples, sample{f, source, minutes, value})
				_, err = fmt.Fprintf(file, "%.2f,%s,%s,%.3f\n", minutes, f.name, source, value)
			}
			failures = errors.Join(failures, err)
		}
	}
	if value, exists := r.latencies.takePercentile(99); exists {
		into(p99, "clients")(value, nil)
	}
	defer r.latencies.takePercentile(99) // drops the publishes that waited for the collections below
	if value, exists := r.sorts.takePercentile(50); exists {
		into(sortTime, "machine")(1000*value, nil)
	}
	if value, exists := r.fsyncs.takePercentile(99); exists {
		into(fsyncTime, "machine")(value, nil)
	}
	into(stolen, "machine")(r.steal.percent(stolenTicks()))
	into(burst, "steady")(r.timeBurst())
	into(disk, "archive")(diskUse(r.path("data/lasting")))
	for _, s := range r.all {
		into(cpu, s.name)(s.cpu.percent(s.processTicks()))
		into(resident, s.name)(s.residentMemory())
		into(threads, s.name)(s.countEntries("task"))
		into(descriptors, s.name)(s.countEntries("fd"))
		into(disk, s.name)(diskUse(s.files("")))
		histogram, err := s.histogram(r.path(fmt.Sprintf("histograms/%s-%04d.txt", s.name, cycle)))
		total, noTotal := numberAfter(`Total\s+\d+`, histogram)
		into(liveHeap, s.name)(total/mebibyte, errors.Join(err, noTotal))
		into(loaders, s.name)(countLoaders(histogram))
		into(buffers, s.name)(s.directMemory())
		if s.isAlarmed.Load() {
			failures = errors.Join(failures, s.dumpHeapOnce())
		}
		failures = errors.Join(failures, s.checkUnloaded())
	}
	return errors.Join(failures, file.Close())
}

func numberAfter(pattern string, text []byte) (float64, error) {
	match := regexp.MustCompile(`(?m)^` + pattern + `\s*\b(\d+)`).FindSubmatch(text)
	if match == nil {
		return 0, fmt.Errorf("no %s in %.200q", pattern, text)
	}
	return strconv.ParseFloat(string(match[1]), 64)
}

func (s *server) residentMemory() (float64, error) {
	status, readErr := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.process.Pid))
	kibibytes, err := numberAfter("VmRSS:", status)
	return kibibytes / 1024, errors.Join(readErr, err)
}

func (s *server) countEntries(directory string) (float64, error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/%s", s.process.Pid, directory))
	return float64(len(entries)), err
}

func (s *server) jcmd(request ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	arguments := []string{"-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", fmt.Sprint(s.process.Pid)}
	command := exec.CommandContext(ctx, *jcmdPath, append(arguments, request...)...)
	command.SysProcAttr = childOfThisProcess()
	return command.CombinedOutput()
}

// checkUnloaded fails if the classes that the server reports as held survive full collections.
// G1's concurrent cycles keep whatever busy compiled code refers to, and a full one what a thread is running.
func (s *server) checkUnloaded() error {
	for collections := 0; ; collections++ {
		list, err := s.plugins()
		if err != nil || list.Uncollected == 0 {
			return err
		}
		if collections == 3 {
			return errors.Join(fmt.Errorf("%s holds the classes of %d unloaded plugins", s.name, list.Uncollected), s.dumpHeapOnce())
		}
		if _, err := s.jcmd("GC.class_histogram"); err != nil {
			return err
		}
		time.Sleep(1500 * time.Millisecond) // the server looks once a second
	}
}

// dumpHeapOnce keeps the heap at the first trouble, whose cause may be gone by the end of the run.
func (s *server) dumpHeapOnce() error {
	file := s.deployment.path(s.name + ".hprof")
	if _, err := os.Stat(file); err == nil {
		return nil
	}
	_, err := s.jcmd("GC.heap_dump", file)
	return err
}

// histogram causes a full collection, and keeps the top of the class histogram in a file.
func (s *server) histogram(file string) ([]byte, error) {
	histogram, err := s.jcmd("GC.class_histogram")
	lines := bytes.SplitAfter(histogram, []byte("\n"))
	return histogram, errors.Join(err, os.WriteFile(file, bytes.Join(lines[:min(len(lines), histogramLines)], nil), 0o644))
}

// The JDK's own loaders are left out, because it makes some for reflection.
var loaderLine = regexp.MustCompile(`(?m)^\s*\d+:\s+(\d+)\s+\d+\s+(?:io\.natrium|org\.pf4j)\.\S*Loader$`)

func countLoaders(histogram []byte) (sum float64, err error) {
	for _, match := range loaderLine.FindAllSubmatch(histogram, -1) {
		count, badCount := strconv.ParseFloat(string(match[1]), 64)
		sum, err = sum+count, errors.Join(err, badCount)
	}
	if sum == 0 {
		return 0, errors.New("the histogram has no class loader")
	}
	return sum, err
}

func (s *server) directMemory() (float64, error) {
	answer, err := (&http.Client{Timeout: patience}).Get("http://" + s.monitor + "/varz")
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	page, readErr := io.ReadAll(answer.Body)
	used, err := numberAfter(`.*"buffers_used":`, page)
	return used / mebibyte, errors.Join(readErr, err)
}

// diskUse counts allocated blocks, and a file with several links once.
func diskUse(directory string) (mebibytes float64, err error) {
	seen := map[uint64]bool{}
	err = filepath.Walk(directory, func(_ string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // the server has just deleted it
			return nil
		}
		if err != nil {
			return err
		}
		if stat := info.Sys().(*syscall.Stat_t); !seen[stat.Ino] {
			seen[stat.Ino] = true
			mebibytes += float64(stat.Blocks) * 512 / mebibyte
		}
		return nil
	})
	return mebibytes, err
}
