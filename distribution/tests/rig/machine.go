package rig

import (
	"os"
	"strconv"
)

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
