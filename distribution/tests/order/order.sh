#!/bin/bash
# order.sh SERVER kills|speed [OPTION...]: builds the workers and runs order.py. See README.md.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tools=${NATRIUM_ORDER_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/natrium-order}
version=$(sed -n 's,.*<jnats.version>\(.*\)</jnats.version>.*,\1,p' "$here/../../../pom.xml")
mkdir -p "$tools"
go build -C "$here" -o "$tools/client" .
if [ "${2:-}" = kills ]; then
  jar=$tools/jnats-$version.jar
  [ -f "$jar" ] || (cd "$tools" && mvn -q dependency:copy -Dartifact="io.nats:jnats:$version" -DoutputDirectory="$tools")
  cp "$jar" "$tools/jnats.jar"
  javac -cp "$jar" -d "$tools" "$here/Worker.java"
  [ -d "$tools/python/nats" ] || python3 -m pip install --quiet --disable-pip-version-check --target "$tools/python" nats-py==2.17.0
fi
NATRIUM_ORDER_TOOLS=$tools PYTHONPATH=$here/../cases exec python3 -B "$here/order.py" "$@"
