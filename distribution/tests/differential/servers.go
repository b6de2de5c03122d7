package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"syscall"

	"natrium.io/tests/rig"
)

const (
	storeKey        = "0123456789abcdef"
	archiveTemplate = `plugins { store-s3 { archives { cold {
directory: %q, accounts: "*", chunk_size: %s, upload_delay: "200ms", sweep_interval: "5s", delete_after: "200ms"
} } } }`
)

func (r *run) archiveDir() string { return filepath.Join(r.dir, "archive") }

func (r *run) startServers() {
	r.referenceNode = r.newNode("reference", *referencePath)
	r.referenceNode.start("")
	key := fmt.Sprintf("key: %q", storeKey)
	options := pick(r, "", "", key, key+", cipher: chacha")
	options += pick(r, "", "", "\nsync_interval: \"2m\"") + pick(r, "", "\nscrub_interval: \"20s\"")
	r.log("options %q", options)
	var routes []string
	for i := range *servers {
		r.nodes = append(r.nodes, r.newNode(fmt.Sprint("n", i), *candidatePath))
		routes = append(routes, r.nodes[i].route)
	}
	for _, n := range r.nodes {
		n.jetStreamConfig = options
		if *servers > 1 {
			n.otherConfig = rig.ClusterBlock("test", n.route, routes)
		}
		if *archive {
			must(os.MkdirAll(r.archiveDir(), 0o755))
			n.otherConfig += fmt.Sprintf(archiveTemplate, r.archiveDir(), pick(r, "16KB", "128KB", "512KB"))
		}
		n.prepareShards()
		n.start(fmt.Sprint("file_shards: ", usedShards))
	}
	for _, n := range append(r.nodes, r.referenceNode) {
		n.awaitHealth()
	}
	r.reference = &side{Conn: r.referenceNode.connect()}
	r.candidate = &side{Conn: r.nodes[0].connect(), isCandidate: true}
	r.createBallast()
}

func (r *run) stopServers() {
	for _, n := range append(r.nodes, r.referenceNode) {
		if n == nil {
			continue
		}
		if err := n.stop(syscall.SIGKILL); err != nil {
			r.fail("%v", err)
		}
		r.checkLog(n)
		if *mount {
			execute("umount", n.store())
		}
		if !*keep {
			must(os.RemoveAll(n.store()))
		}
	}
	if !*keep {
		must(os.RemoveAll(r.archiveDir()))
	}
	must(r.ports.Close())
}

// checkStore has a stopped server verify its files.
func (r *run) checkStore(n *node) {
	output, err := command(filepath.Join(filepath.Dir(n.executable), "natrium"), "store", "check", n.store()).CombinedOutput()
	r.log("store check\n%s", output)
	if err != nil {
		r.fail("store check of %s: %v\n%.600s", n.name, err, output)
	}
}

// bugInLog matches what none of the test's faults explains, unlike errors about routes, space or corrupt records.
var bugInLog = regexp.MustCompile(`(?m)^.*(\[FTL\]|java\.(lang|util)\.\w+(Exception|Error)).*$`)

func (r *run) checkLog(n *node) {
	for _, line := range bugInLog.FindAll(checked(os.ReadFile(n.logFile())), 4) {
		r.fail("log of %s: %.250s", n.name, line)
	}
}
