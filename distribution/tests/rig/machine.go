package rig

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"
)

// MachineNetwork joins the servers on the machine that machine.sh has chosen.
var MachineNetwork = sync.OnceValue(func() *Network {
	network := &Network{}
	if link := os.Getenv("RIG_LINK"); link != "" {
		var millis time.Duration
		if _, err := fmt.Sscanf(link, "%d ms %g Mbit/s", &millis, &network.Mbit); err != nil {
			log.Panic("RIG_LINK: ", err)
		}
		network.RoundTrip = millis * time.Millisecond
		go reportCarried(network, filepath.Join(os.Getenv("RIG_CARRIED"), strconv.Itoa(os.Getpid())))
	}
	return network
})

// reportCarried keeps the counts in a file for machine.sh, because a tester may exit at any point.
func reportCarried(network *Network, file string) {
	for range time.Tick(250 * time.Millisecond) {
		var text []byte
		for kind, count := range network.Carried() {
			text = fmt.Appendln(text, kind, count)
		}
		if err := errors.Join(os.WriteFile(file+".new", text, 0o644), os.Rename(file+".new", file+".bytes")); err != nil {
			log.Panic(err)
		}
	}
}

// FileShards is the number of file shards on the machine that machine.sh has chosen, or else the tester's own.
func FileShards(own int) int {
	if count, err := strconv.Atoi(os.Getenv("RIG_FILE_SHARDS")); err == nil {
		return count
	}
	return own
}

// FileShardsKey ends a jetstream block. It is empty unless the machine has its own number, because nats-server does not know the key.
func FileShardsKey() string {
	if count := FileShards(0); count > 0 {
		return ", file_shards: " + strconv.Itoa(count)
	}
	return ""
}
