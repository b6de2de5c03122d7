#!/bin/bash
# Checks `natrium migrate` with a copy of an installation. See README.md.
set -euo pipefail

usage() {
  echo "usage: $0 HOME/bin/nats-server ci|flows|faults|standby|age|speed|one [FLAG...]" >&2
  exit 2
}
if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ]; then usage; fi
home=$(dirname "$(dirname "$(realpath "$1")")")

# Short runs do not earn back the CPU time of the optimizing compiler.
short_run="-XX:TieredStopAtLevel=1 ${NATRIUM_JAVA_OPTS:-}"
case $2 in
  ci)
    flags=(-size 4 -pace 200ms -flows 1)
    export NATRIUM_JAVA_OPTS=$short_run
    ;;
  flows)
    flags=(-catalog=false -flows 20 -pace 100ms)
    export NATRIUM_JAVA_OPTS=$short_run
    ;;
  faults)
    flags=(-faults -seeds 10 -size 4 -pace 200ms)
    export NATRIUM_JAVA_OPTS=$short_run
    ;;
  standby)
    flags=(-takeovers 25 -pace 10ms)
    export NATRIUM_JAVA_OPTS=$short_run
    ;;
  age) flags=(-age 30s -origin-delay 60ms -origin-servers 1 -target-servers 1) ;;
  speed) flags=(-speed 3 -size 1024) ;;
  one) flags=() ;;
  *) usage ;;
esac

reference=$("$(dirname "$0")/../rig/reference.sh")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go -C "$(dirname "$0")" build -buildvcs=false -o "$work/migration" .
cp -a "$home" "$work/home"
NATRIUM_CACHE=off "$work/migration" -home "$work/home" -origin "$reference" "${flags[@]}" "${@:3}"
