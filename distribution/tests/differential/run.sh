#!/bin/bash
# Compares a build of Natrium with nats-server. See README.md.
set -euo pipefail

usage() {
  echo "usage: $0 HOME/bin/nats-server ci|one [FLAG...]" >&2
  exit 2
}
if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ]; then usage; fi
home=$(dirname "$(dirname "$(realpath "$1")")")
mode=$2
shift 2
flags=("$@")
case $mode in ci | one) ;; *) usage ;; esac

reference=$("$(dirname "$0")/../rig/reference.sh")
work=$(mktemp -d "${TMPDIR:-/tmp}/natrium-differential.XXXXXX")
trap 'rm -rf "$work/home" "$work/differential"' EXIT
go -C "$(dirname "$0")" build -buildvcs=false -o "$work/differential" .
cp -a "$home" "$work/home"
for plugin in store-s3 http; do
  if ! compgen -G "$work/home/plugins/*$plugin-[0-9]*.jar" >/dev/null; then
    NATRIUM_CACHE=off "$work/home/bin/natrium" plugin install $plugin >/dev/null
  fi
done

tester=("$work/differential")
namespace=(unshare --mount)
[ "$(id -u)" = 0 ] || namespace+=(--map-root-user)
if "${namespace[@]}" mount -t tmpfs tmpfs "$work"; then
  tester=("${namespace[@]}" "${tester[@]}" -mount)
else
  echo "not tried full-disk: cannot mount a tmpfs in a namespace of its own" >&2
fi

failed=0
compare() {
  echo "differential: $* ${flags[*]}"
  "${tester[@]}" -reference "$reference" -candidate "$work/home/bin/nats-server" -work "$work" "$@" "${flags[@]}" || failed=1
}

if [ "$mode" = ci ]; then
  compare -seed 1 -ops 250 -burst 3000
  compare -seed 1001 -ops 100 -burst 3000 -servers 3
  compare -seed 3001 -ops 200 -http
else
  compare
fi

if [ $failed = 1 ]; then
  echo "differential: failed; the traces and logs are in $work" >&2
  exit 1
fi
rm -rf "$work"
