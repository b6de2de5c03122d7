#!/bin/bash
# Runs the official clients' suites, and fails unless each test in SUITE.txt passes. See README.md.
#   conformance-gate.sh EXECUTABLE [SUITE...]      default: smoke-cli nats-py nats-js nats-java
# Environment, all optional:
#   GATE_EXCEPT   file with listed tests that need not pass
#   GATE_WORK     folder for sources, builds and the logs of all attempts (default distribution/tests/conformance/target)
#   CI_SUITES     folder with run-nats-py.sh and run-nats-js.sh
#   CONF_JOBS     classes or files at the same time, in the first attempt (default 2)
set -u
HERE=$(cd "$(dirname "$0")" && pwd)
SUITES=(smoke-cli nats-py nats-js nats-java)
REPEATS_WITH_CAUSE=3
# The errors with which a runner ends if a tool or a download is missing. Any other error fails the gate.
UNAVAILABLE='^no (source of|nats command line|python3)|did not (resolve|install)|is older than'

usage() {
  echo "usage: $(basename "$0") EXECUTABLE [SUITE...], where the suites are ${SUITES[*]}" >&2
  exit 2
}

say() { echo "conformance gate: $*"; }

alternatives() { # lines -> ^(a|b|c)$ with dots taken literally
  sort -u | sed 's/[.]/\\./g' | paste -sd'|' | sed 's/^/^(/; s/$/)$/'
}

filter_for() { # suite names -> the runner's arguments for the sections, classes, files or tests that have these names
  case $1 in
    smoke-cli) sed 's,/.*,,' "$2" | sort -u ;;
    nats-java) sed 's/(.*//; s/\.[^.]*$//' "$2" | alternatives ;;
    nats-js) sed 's,^\./,,; s/\.ts\..*/.ts/' "$2" | alternatives ;;
    nats-py)
      sed 's/::.*//' "$2" | alternatives | sed 's/[$]$/::/' | tr -d '\n'
      sed 's/^[^:]*:://; s/[][().*+?{}|$]/[&]/g' "$2" | paste -sd'|' | sed 's/^/(/; s/$/)$/'
      ;;
  esac
}

# Runs the named tests, keeps all that the runner writes in a new folder, and lists there what has not passed.
attempt() { # suite runner names folder
  local filter out=$CONF_WORK/out/$1
  mapfile -t filter < <(filter_for "$1" "$3")
  rm -rf "$out"
  mkdir "$4" || exit
  bash "$2" "$EXE" "${filter[@]}" >"$4/runner.log" 2>&1 </dev/null
  # The runner would delete its results at its next start.
  [ ! -d "$out" ] || find "$out" -mindepth 1 -maxdepth 1 -exec mv -t "$4" {} +
  touch "$4/results.tsv"
  awk -F'\t' 'FILENAME == ARGV[1] { if (!($3 in got) || $1 == "fail") got[$3] = $1; next }
    got[$0] != "pass"' "$4/results.tsv" "$3" >"$4/not-passed.txt"
}

with_cause() { # suite; names -> those that causes.tsv has
  grep -f <(awk -F'\t' -v suite="$1" '$1 == suite && $2 != "" && $3 != "" { print $2 }' "$HERE/causes.tsv" |
    sed 's/[]\\.[]/\\&/g; s/[*]/.*/g; s/$/$/')
}

run_suite() { # suite
  local suite=$1 runner logs error repeats=0 number=1
  case $suite in
    smoke-cli) runner=$HERE/smoke-cli.sh ;;
    nats-java) runner=$HERE/run-nats-java.sh ;;
    *) runner=${CI_SUITES:+$CI_SUITES/run-$suite.sh} ;;
  esac
  [ -f "$runner" ] || { echo "not tried $suite: CI_SUITES names no folder with run-$suite.sh"; return; }
  logs=$(mktemp -d "$CONF_WORK/log/$suite-$(date +%Y%m%d-%H%M%S)-XXX") || return
  grep -v '^#' "$HERE/$suite.txt" | grep -vxFf "${GATE_EXCEPT:-/dev/null}" | sort -u >"$logs/listed.txt"
  [ -s "$logs/listed.txt" ] || { say "$suite: no test is listed"; return 1; }

  # After some failures Deno cancels the rest of a file, and only the runner can repeat those tests one by one.
  [ "$suite" != nats-js ] || repeats=1
  say "$suite: attempt 1, of $(wc -l <"$logs/listed.txt") tests, logs to $logs/1"
  CONF_RETRY=$repeats attempt "$suite" "$runner" "$logs/listed.txt" "$logs/1"
  if [ ! -s "$logs/1/results.tsv" ]; then
    error=$(sed -n "s/^error: //p" "$logs/1/runner.log" | grep -E -m1 "$UNAVAILABLE") &&
      { echo "not tried $suite: ${error//"$CONF_WORK/out/$suite"/$logs/1}"; return; }
    say "$suite: no results: $(tail -1 "$logs/1/runner.log")"
    return 1
  fi
  [ ! -f "$logs/1/flaky.txt" ] || sed "s/^/  passed when the runner repeated it: /" "$logs/1/flaky.txt"

  : >"$logs/failed.txt"
  while [ -s "$logs/$number/not-passed.txt" ]; do
    sed "s/^/  did not pass in attempt $number: /" "$logs/$number/not-passed.txt"
    if [ "$repeats" -eq 0 ]; then
      cat
    elif [ "$repeats" -lt "$REPEATS_WITH_CAUSE" ]; then
      with_cause "$suite"
    fi <"$logs/$number/not-passed.txt" >"$logs/$number/to-repeat.txt"
    grep -vxFf "$logs/$number/to-repeat.txt" "$logs/$number/not-passed.txt" >>"$logs/failed.txt"
    [ -s "$logs/$number/to-repeat.txt" ] || break
    say "$suite: attempt $((number + 1)), alone, logs to $logs/$((number + 1))"
    CONF_RETRY=0 CONF_JOBS=1 attempt "$suite" "$runner" "$logs/$number/to-repeat.txt" "$logs/$((number + 1))"
    repeats=$((repeats + 1)) number=$((number + 1))
  done
  sed 's/^/  FAILED: /' "$logs/failed.txt"
  say "$suite: $(wc -l <"$logs/failed.txt") of $(wc -l <"$logs/listed.txt") listed tests failed; the logs are in $logs"
  [ ! -s "$logs/failed.txt" ]
}

[ -f "${1:-}" ] && [ -x "$1" ] || usage
EXE=$(realpath "$1")
shift
[ $# -gt 0 ] || set -- "${SUITES[@]}"
for suite in "$@"; do
  [[ " ${SUITES[*]} " == *" $suite "* ]] || usage
done
CONF_WORK=$(realpath -m "${GATE_WORK:-$HERE/target}")
mkdir -p "$CONF_WORK/log" || exit
export CONF_WORK CONF_JOBS=${CONF_JOBS:-2} CONF_LIMIT=${CONF_LIMIT:-600}
# The suites give a server little time to start. Here behaviour is judged, and startup time elsewhere.
export START_TRIES=${START_TRIES:-200} SMOKE_START=${SMOKE_START:-30}

# No server of the suites lives long enough to make the class cache, without which a start takes twice as long.
[ ! -x "${EXE%/*}/natrium" ] || "${EXE%/*}/natrium" cache || exit
status=0
for suite in "$@"; do
  run_suite "$suite" || status=1
done
exit $status
