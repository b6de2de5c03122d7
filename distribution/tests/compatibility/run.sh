#!/bin/bash
# Checks that this tree keeps the API and the plugins of the last release working, and the stores of every release. See README.md.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../../..

if [ $# = 0 ]; then
  # The verify phase compares each module that has a baseline with it.
  (cd "$root" && mvn -B -q verify -Dtest=SpiVersionTest -Dsurefire.failIfNoSpecifiedTests=false -DskipITs \
    -pl distribution/full,:natrium-junit,:natrium-spring-boot-starter -am)
  echo "ok  the API of the last release"
  version=$(sed -n 's/^build=//p' "$root/kernel/target/classes/io/natrium/kernel/version.properties")
  set -- "$root/distribution/full/target/natrium-$version/bin/nats-server" all
fi
if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ] || [[ $2 != short && $2 != all ]]; then
  echo "usage: $0 [SERVER short|all [RELEASE...]]" >&2
  exit 2
fi
server=$1 mode=$2

export NATS_CLI=${NATS_CLI:-$(command -v nats || true)}
if [ -z "$NATS_CLI" ]; then
  tools=${XDG_CACHE_HOME:-$HOME/.cache}/natrium-cli/0.5.1
  NATS_CLI=$tools/nats
  [ -x "$NATS_CLI" ] || GOBIN=$tools GOTOOLCHAIN=auto go install github.com/nats-io/natscli/nats@v0.5.1
fi

failed=0
mapfile -t versions < <(cut -d' ' -f1 "$here/releases.txt")
last=${versions[-1]}
[ $# = 2 ] || versions=("${@:3}")
for version in "${versions[@]}"; do
  [ "$version" != 0.1.0 ] || continue # it had no JetStream
  echo "Release $version"
  release=$("$here/build-release.sh" "$version")
  case $version-$mode in
    "$last-short") scenarios=sealed-killed,rolling-archive ;;
    "$last-all") scenarios=plain,killed,aes,chacha,at-once,rolling,sealed,sealed-killed,archive,rolling-archive ;;
    0.2.0-short) scenarios=killed ;;
    0.2.0-all) scenarios=plain,killed,aes,chacha,at-once,refused ;; # it had no chunks
    0.6.0-short) scenarios=sealed-killed,refused ;;
    *-short) scenarios=sealed-killed,at-once-archive ;;
    *) scenarios=plain,killed,aes,chacha,at-once,sealed,sealed-killed,archive,at-once-archive,refused ;;
  esac
  python3 -Bu "$here/stores.py" "$release/home/bin/nats-server" "$server" --only "$scenarios" || failed=1
  if [ "$version" = 0.3.0 ]; then # the only release whose archives have no ledger
    python3 -Bu "$here/archives.py" "$release/home/bin/nats-server" "$server" || failed=1
  fi
  if [ "$version" = "$last" ]; then
    python3 -Bu "$here/plugins.py" "$release" "$server" || failed=1
    python3 -Bu "$here/load.py" "$release/home/bin/nats-server" "$server" || failed=1
  fi
done
exit $failed
