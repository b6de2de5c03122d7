#!/bin/sh
# Runs load generator and driver: bench.sh COMMAND [OPTIONS]; bench.sh help lists them.
# Needs the module to be built: mvn -q compile -pl distribution/bench -am
# The command embedded builds by itself what it needs, and runs on the JDK NATRIUM_JAVA if that is set.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# For a server that is measured without store_dir. It appears only if one is.
export XDG_STATE_HOME="$here/target/state-$$"
if [ "${1:-}" = embedded ]; then
  exec "$here/with-server.sh" io.natrium.bench.Bench "$@"
fi
if [ ! -d "$here/target/classes" ] || [ ! -d "$here/target/lib" ]; then
  echo "bench.sh: build first: mvn -q compile -pl distribution/bench -am" >&2
  exit 69
fi
exec java -cp "$here/target/classes:$here/target/lib/*" io.natrium.bench.Bench "$@"
