#!/bin/bash
# Prints the path of the nats-server that tests compare with: NATS_REFERENCE, the one on the PATH, or one that it installs.
set -euo pipefail
version=${NATS_VERSION:-2.15.4}

reference=${NATS_REFERENCE:-$(command -v nats-server || true)}
# The one on the PATH may be another version, or Natrium itself.
if [ -z "${NATS_REFERENCE:-}" ] && ! go version -m "$reference" 2>/dev/null | grep -w "v$version" >/dev/null; then
  tools=${XDG_CACHE_HOME:-$HOME/.cache}/natrium-reference/$version
  reference=$tools/nats-server
  [ -x "$reference" ] || GOBIN=$tools GOTOOLCHAIN=auto go install "github.com/nats-io/nats-server/v2@v$version"
fi
echo "$reference"
