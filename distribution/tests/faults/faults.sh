#!/bin/sh
# Runs rows of the fault table against a server, in namespaces of their own. See README.md.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go build -C "$(dirname "$0")" -o "$work/faults" .
unshare --net --mount --pid --fork --kill-child --mount-proc \
  sh -c 'ip link set lo up && "$@"' sh "$work/faults" -work "$work" "$@"
