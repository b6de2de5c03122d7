#!/bin/bash
# fault-slice.sh SERVER [CHOICE...]: runs these choices, or one crash test, one link scenario and one row of the fault table.
# The commit, or FAULT_SEED, chooses those. "fault-slice.sh --list" prints all choices.
set -u
crashes=(crash case:storage_one_server case:storage_three_servers)
links=({clusters:NNN,gateways:NN-NN-N,leaves:NN}:{killed,paused,partitioned} replicas:planned-stops)
rows=(table:{kill-sole,kill-all,pause,partition,bad-network,stuck-client,plugins})
if [ "${1:-}" = --list ]; then
  printf '%s\n' "${crashes[@]}" "${links[@]}" "${rows[@]}"
  exit
fi
server=$(realpath "${1:?usage: fault-slice.sh SERVER [CHOICE...]}")
shift
cd "$(dirname "$0")" || exit 2
seed=${FAULT_SEED:-$(git rev-parse --short=12 HEAD 2>/dev/null || date +%F)}
export PYTHONDONTWRITEBYTECODE=1 CASE_SECONDS=270

number_for() { echo $((16#$(sha256sum <<<"$seed $*" | cut -c1-8))); }

choose() { # choices -> the one for this seed
  local choices=("$@")
  echo "${choices[$(number_for "$@") % $#]}"
}

for tool in go strace unshare; do
  command -v $tool >/dev/null || { echo "fault-slice.sh needs $tool" >&2 && exit 2; }
done

echo "FAULT_SEED=$seed"
[ $# -gt 0 ] || set -- "$(choose "${crashes[@]}")" "$(choose "${links[@]}")" "$(choose "${rows[@]}")"
churn=(../churn/run.sh "$server" one -seed "$(number_for churn)")
status=0
for choice in "$@"; do
  IFS=: read -r kind name scenario <<<"$choice"
  case $kind in
    crash) words=("${churn[@]}" -workload crash -ops kill -turns 6) ;;
    case) words=(../cases/run.sh "$server" "$name") ;;
    replicas) words=("${churn[@]}" -workload replicas -ops "$name") ;;
    table) words=("${churn[@]}" -workload faults -ops "$name") ;;
    *) words=(python3 "links/$kind.py" "$server" "$server" "$scenario" --kinds "$name") ;;
  esac
  start=$SECONDS
  if output=$(timeout --kill-after=10 300 "${words[@]}" 2>&1 </dev/null); then
    echo "ok     $choice ($((SECONDS - start)) s)"
  else
    printf 'FAILED %s\n%s\n' "$choice" "$output"
    status=1
  fi
done
exit $status
