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
last_seed=500

# The simulation stops at its first failure. If that is another symptom than the expected one, the search goes on behind it.
find_symptom() { # pattern maven-option...
  local failed=0
  while [ "$failed" -lt $last_seed ]; do
    mvn -B test -pl plugins/jetstream -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='ReplicationSimulationTest#losesNothing*' \
      -Dnatrium.test.seed=$((failed + 1)) -Dnatrium.test.seeds=$((last_seed - failed)) "${@:2}" >"$log" 2>&1 && return 1
    grep -m1 -oE "seed [0-9]+: .*($1).*" "$log" && return
    failed=$(grep -m1 -oE '^seed [0-9]+' "$log" | cut -d' ' -f2) || return 1
  done
  return 1
}

for patch in "${patches[@]}"; do
  (
    git apply "$patch"
    trap 'git apply --reverse "$patch"' EXIT
    if ! finding=$(find_symptom "$(sed -n 's/^Expect: //p' "$patch")" "$@"); then
      echo "$(basename "$patch") was not found as expected; see $log" >&2
      exit 1
    fi
    echo "$(basename "$patch"): ${finding:0:200}"
  )
done
rm "$log"
