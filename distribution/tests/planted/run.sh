#!/bin/bash
# run.sh [NAME] [MAVEN_OPTION...]: checks that the replication simulation finds each fault in this folder, or that of NAME.patch.
# It applies one patch at a time to the working tree, and takes it back afterwards.
set -euo pipefail
cd "$(dirname "$0")/../../.."

patches=(distribution/tests/planted/*.patch)
if [[ ${1:--} != -* ]]; then
  patches=("distribution/tests/planted/$1.patch")
  shift
fi
log=$(mktemp)
for patch in "${patches[@]}"; do
  (
    git apply "$patch"
    trap 'git apply --reverse "$patch"' EXIT
    mvn -B test -pl plugins/jetstream -am -Dsurefire.failIfNoSpecifiedTests=false \
      -Dtest='ReplicationSimulationTest#losesNothing*' -Dnatrium.test.seeds=500 "$@" >"$log" 2>&1 || true
  )
  if ! finding=$(grep -m1 -oE "seed [0-9]+: .*($(sed -n 's/^Expect: //p' "$patch")).*" "$log"); then
    echo "$(basename "$patch") was not found as expected; see $log" >&2
    exit 1
  fi
  echo "$(basename "$patch"): ${finding:0:200}"
done
rm "$log"
