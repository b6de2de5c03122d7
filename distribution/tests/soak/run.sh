#!/bin/bash
# Builds the soak test and churn outside the source tree, and runs them against a copy of an installation.
set -euo pipefail

if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ]; then
  echo "usage: $0 INSTALLATION/bin/nats-server LENGTH [-out DIRECTORY] [-rate N] [-cycle TIME] [-seed N] [-growth=false] [-jcmd PATH]" >&2
  echo "LENGTH is like 90m. See README.md." >&2
  exit 2
fi

here=$(dirname "$0")
build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
go -C "$here" test -vet=off .
go -C "$here" build -buildvcs=false -o "$build/soak" .
go -C "$here/../churn" build -buildvcs=false -o "$build/churn" .
"$build/soak" -churn "$build/churn" "${@:3}" "$1" "$2"
