#!/bin/bash
# module.sh NAME... [MAVEN_OPTION...]: compiles what some modules need, and runs their tests alone.
# NAME is the folder of a module, such as mqtt or plugins/auth-jwt, or else of a package, such as archive.
set -euo pipefail
cd "$(dirname "$0")/../.."

# The integration tests need the packaged server, and several kinds of JVM.
all=$(find . \( -name target -o -name trials -o -path ./distribution/tests \) -prune -o -path '*/src/test/java/*Test.java' -print)
chosen=
while [ $# -gt 0 ] && [[ $1 != -* ]]; do
  name=${1%/}
  shift
  if ! found=$(grep -E "/$name/(server-tests/)?src/test/" <<<"$all" || grep -F "/$name/" <<<"$all"); then
    echo "module.sh: no module or package named $name has tests that run alone" >&2
    exit 2
  fi
  chosen+=$found$'\n'
done
if [ -z "$chosen" ]; then
  sed -n '2,3s/^# //p' "$0" >&2
  exit 2
fi

list() { printf %s "$chosen" | sed "$1" | sort -u | paste -sd,; }
exec mvn test -pl "$(list 's,^\./,,; s,/src/test/.*,,')" -am -Dtest="$(list 's,.*/src/test/java/,,')" \
  -Dsurefire.failIfNoSpecifiedTests=false "$@"
