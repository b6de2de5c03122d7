#!/bin/bash
# Builds churn outside the source tree, and runs a campaign against a copy of an installation. See README.md.
set -euo pipefail

usage() {
  echo "usage: $0 INSTALLATION/bin/nats-server ci|all|new [flags of churn]" >&2
  exit 2
}

if [ $# -lt 2 ] || [ ! -x "$1" ]; then
  usage
fi
server=$1 campaign=$2 flags=("${@:3}")

case $campaign in
  ci)
    runs=(
      "-servers 1 -alone -turns 6"
      "-servers 1 -seeds 3 -shards 3 -ops -plugin"
      "-servers 3 -seeds 2 -turns 12 -ops -plugin"
    )
    ;;
  all)
    runs=(
      "-servers 1 -alone -turns 10"
      "-servers 1 -seed 1 -seeds 10"
      "-servers 1 -seed 11 -seeds 10 -shards 3"
      "-servers 3 -alone -turns 6"
      "-servers 3 -seed 1 -seeds 10 -turns 12"
      "-servers 3 -seed 11 -seeds 6 -turns 12 -shards 3"
      "-servers 3 -seed 17 -seeds 4 -turns 12 -replicas 1"
    )
    ;;
  new)
    seed=$(date +%s)
    runs=(
      "-servers 1 -seed $seed -seeds 10 -shards $((1 + seed % 3))"
      "-servers 3 -seed $seed -seeds 6 -shards $((1 + seed % 3))"
      "-servers 3 -seed $seed -seeds 2 -replicas 1"
    )
    ;;
  *) usage ;;
esac

build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
go -C "$(dirname "$0")" build -buildvcs=false -o "$build/churn" .

status=0
for run in "${runs[@]}"; do
  read -ra arguments <<<"$run"
  echo "churn $run ${flags[*]}"
  "$build/churn" "${arguments[@]}" "${flags[@]}" "$server" || status=1
done
exit $status
