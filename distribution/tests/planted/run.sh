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
batch=50

# The simulation prints a line for each failing seed. Batches end the search soon after the first one with the expected symptom.
find_symptom() { # pattern maven-option...
  for first in $(seq 1 $batch 500); do
    mvn -B test -pl plugins/jetstream -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='ReplicationSimulationTest#losesNothing*' \
      -Dnatrium.test.seed="$first" -Dnatrium.test.seeds=$batch "${@:2}" >"$log" 2>&1 && continue
    grep -m1 -E "^seed [0-9]+: .*($1)" "$log" && return
    grep -qE '^seed [0-9]+: ' "$log" || return 1 # the build has failed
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
