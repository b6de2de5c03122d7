#!/bin/bash
# Compares a build of Natrium with nats-server. See README.md.
set -euo pipefail

usage() {
  echo "usage: $0 HOME/bin/nats-server ci|all|new|one [FLAG...]" >&2
  exit 2
}
if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ]; then usage; fi
home=$(dirname "$(dirname "$(realpath "$1")")")
mode=$2
shift 2
flags=("$@")
case $mode in ci | all | new | one) ;; *) usage ;; esac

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
  echo "skipped full-disk: cannot mount a tmpfs in a namespace of its own" >&2
fi

failed=0
campaign() {
  echo "differential: $* ${flags[*]}"
  "${tester[@]}" -reference "$reference" -candidate "$work/home/bin/nats-server" -work "$work" "$@" "${flags[@]}" || failed=1
}

# Takes the first seed and the time for each setup.
three_setups() {
  campaign -seed "$1" -duration "$2"
  campaign -seed $(($1 + 1000)) -duration "$2" -servers 3
  campaign -seed $(($1 + 2000)) -duration "$2" -archive
}

# Takes the first seed, and flags.
over_http() {
  campaign -http -seed "$1" "${@:2}"
  campaign -http -seed $(($1 + 1000)) "${@:2}" -servers 3
  campaign -http -seed $(($1 + 2000)) "${@:2}" -leaf
}

case $mode in
  ci)
    campaign -seed 1 -ops 410 -burst 3000
    campaign -seed 1001 -ops 150 -burst 3000 -servers 3
    campaign -seed 2001 -ops 250 -burst 3000 -archive
    over_http 3001 -ops 200
    ;;
  all)
    three_setups 1 20m
    over_http 3001 -duration 3m
    ;;
  new)
    three_setups "$(date +%s)" 5m
    over_http $(($(date +%s) + 3000)) -duration 1m
    ;;
  one) campaign ;;
esac

if [ $failed = 1 ]; then
  echo "differential: failed; the traces and logs are in $work" >&2
  exit 1
fi
rm -rf "$work"
