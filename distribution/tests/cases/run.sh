#!/bin/bash
# run.sh SERVER [CASE...]: runs the named cases, or all, against a server executable.
# Prints one line for each case, and the output of those that fail. CASE_SECONDS limits each case.
set -u
here=$(cd "$(dirname "$0")" && pwd)
server=${1:?usage: run.sh SERVER [CASE...]}
shift
[ $# -gt 0 ] || set -- "$here"/{cluster,edge,fleet,heap,identity,load,move,operator,order,parity,release,storage,store,topology,upstream,use}_*.py
passed=0 failed=0
for case in "$@"; do
  name=$(basename "$case" .py)
  [[ $name == *_lib ]] && continue
  start=$SECONDS
  if output=$(timeout --kill-after=10 "${CASE_SECONDS:-300}" python3 -B "$here/$name.py" "$server" 2>&1); then
    passed=$((passed + 1))
    echo "ok     $name ($((SECONDS - start)) s)"
  else
    failed=$((failed + 1))
    printf 'FAILED %s\n%s\n' "$name" "$output"
  fi
done
echo "$passed passed, $failed failed"
[ $failed = 0 ] && [ $passed -gt 0 ]
