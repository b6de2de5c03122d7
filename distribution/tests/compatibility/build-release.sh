#!/bin/bash
# build-release.sh VERSION: builds a release of releases.txt from the git history, once, and prints its directory.
# That has the installation in home/, the example plugins in examples/, and the jars of the modules in modules/.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
commit=$(awk -v version="${1:-}" '$1 == version { print $2 }' "$here/releases.txt")
if [ -z "$commit" ]; then
  echo "usage: $0 $(cut -d' ' -f1 "$here/releases.txt" | paste -sd'|')" >&2
  exit 2
fi
cache=${NATRIUM_RELEASES:-${XDG_CACHE_HOME:-$HOME/.cache}/natrium-releases}
release=$cache/$1-$commit

if [ ! -d "$release" ]; then
  if ! git -C "$here" cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "$0: release $1 is commit $commit, which this tree's git history lacks" >&2
    exit 2
  fi
  mkdir -p "$cache"
  work=$(mktemp -d "$cache/building.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  mkdir -p "$work/source" "$work"/release/{examples,modules}
  git -C "$here/../../.." archive "$commit" | tar -xC "$work/source"

  examples=(hello-plugin time-service stamp-interceptor file-auth unix-socket)
  [ ! -d "$work/source/distribution/authoring/examples/door-auth" ] || examples+=(door-auth)
  modules=distribution/full,:natrium-junit$(printf ',:%s' "${examples[@]}")
  [ "$1" = 0.1.0 ] || modules+=,:natrium-spring-boot-starter
  # A release's static checks may reject it on a later JDK.
  (cd "$work/source" && mvn -B -q package -Dmaven.test.skip -Denforcer.skip -Dcompiler.warnings.fail=false \
    -P'!error-prone-17,!error-prone-21' -pl "$modules" -am) >&2

  launcher=$(find "$work/source/distribution/full/target" -path '*/bin/nats-server' -print -quit)
  mv "${launcher%/bin/nats-server}" "$work/release/home"
  for example in "${examples[@]}"; do
    # An example that bundles a library has a second jar with it.
    jar=$(find "$work/source" -path "*/$example/target/$example-1.0.0.jar")
    [ ! -f "${jar%.jar}-plugin.jar" ] || jar=${jar%.jar}-plugin.jar
    cp "$jar" "$work/release/examples/$example.jar"
  done
  find "$work/source" -regex '.*/target/natrium-[^/]*\.jar' -exec cp {} "$work/release/modules" \;
  mv -T "$work/release" "$release"
fi
echo "$release"
