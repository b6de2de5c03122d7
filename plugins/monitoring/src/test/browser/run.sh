#!/bin/bash
# Runs the dashboard in headless Chromium against real servers.
#   run.sh /path/to/bin/nats-server [FILE...]
# FILE is one or more *.test.mjs or tasks.mjs (default: all of these), or attention.mjs, scale.mjs or screenshots.mjs.
# Needs Node.js 26, npm, the nats CLI, and Chromium on the PATH or in $CHROMIUM. With FIREFOX set to its program,
# Firefox runs instead. Pictures go to plugins/monitoring/target/browser/pictures; PICTURES=1 adds some of passing tests.
set -euo pipefail
CHROMIUM=${CHROMIUM:-$(command -v chromium || command -v chromium-browser || command -v google-chrome || true)}
if [ ! -x "${1:-}" ] || [ -z "$CHROMIUM${FIREFOX:-}" ]; then
  sed -n 2,5p "$0" >&2
  exit 2
fi
NATS_SERVER=$(realpath -s "$1")
export CHROMIUM NATS_SERVER
shift

here=$(cd "$(dirname "$0")" && pwd)
work=$here/../../../target/browser
mkdir -p "$work/pictures"
cd "$work"
rm -f ./*.mjs
cp "$here"/*.mjs .
if ! cmp -s "$here/package.json" installed.json; then
  cp "$here/package.json" .
  npm install --no-package-lock --no-audit --no-fund --ignore-scripts --loglevel=error
  cp package.json installed.json
fi

[ $# -gt 0 ] || set -- ./*.test.mjs tasks.mjs
status=0
for file in "$@"; do
  node --test-reporter=spec "$file" || status=1
done
exit $status
