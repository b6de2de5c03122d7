#!/bin/bash
# fault-slice.sh SERVER: runs one crash script, one link scenario and one row of the fault table.
# The commit chooses them. FAULT_SEED repeats a choice, and FAULT_SEED=all runs every one.
set -u
server=$(realpath "${1:?usage: fault-slice.sh SERVER}")
cd "$(dirname "$0")" || exit 2
seed=${FAULT_SEED:-$(git rev-parse --short=12 HEAD 2>/dev/null || date +%F)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export PYTHONDONTWRITEBYTECODE=1
status=0

choose() { # choices -> the one for this seed
  if [ "$seed" = all ]; then
    printf '%s\n' "$@"
  else
    local choices=("$@") hash
    hash=$(sha256sum <<<"$seed $*" | cut -c1-8)
    echo "${choices[16#$hash % $#]}"
  fi
}

run() { # name command...
  local name=$1 start=$SECONDS output
  shift
  if output=$(timeout --kill-after=10 300 "$@" 2>&1 </dev/null); then
    echo "ok     $name ($((SECONDS - start)) s)"
  else
    printf 'FAILED %s\n%s\n' "$name" "$output"
    status=1
  fi
}

for tool in go ip strace unshare; do
  command -v $tool >/dev/null || { echo "fault-slice.sh needs $tool" >&2 && exit 2; }
done

echo "the slice of FAULT_SEED=$seed"
for crash in $(choose crash storage_one_server storage_three_servers); do
  if [ "$crash" = crash ]; then
    run crash python3 store/crash.py "$work/crash" "$server" --rounds 6
  else
    CASE_SECONDS=270 run "$crash" ../cases/run.sh "$server" "$crash"
  fi
done
for link in $(choose {clusters:NNN,gateways:NN-NN-N,leaves:NN}:{killed,paused,partitioned} replicas:NNN:planned_stops); do
  IFS=: read -r script kinds scenario <<<"$link"
  run "$script $scenario" python3 "links/$script.py" "$server" "$server" "$scenario" --kinds "$kinds"
done
for row in $(choose 1 2 5 6 7 19 21); do
  run "fault table, row $row" ../faults/faults.sh -server "$server" "$row"
done
exit $status
