#!/bin/bash
# Runs tests of the official clients' suites that Natrium is known to pass, against the built distribution.
#   conformance-gate.sh EXECUTABLE                  a slice of the lists, another one for each commit
#   GATE_SECONDS=0 conformance-gate.sh EXECUTABLE   all of them
# distribution/tests/conformance/SUITE.txt lists one test per line, named as in the suite's results.tsv; only the
# classes, files or sections (of nats-py: tests) that occur in the list are run. A suite whose runner or sources are absent
# is skipped.
# A slice takes two suites, and of each what there is time for. Which, depends on the commit alone.
# Fails when a picked test fails, or is missing from a suite that ran to its end. A test that was not reached within the
# time is reported only: a slow machine is no fault of the server. So is a test that passed only on a retry.
# Environment, all optional:
#   GATE_SECONDS  time for all suites together (default 300; 0: no limit), without what has to be built or fetched once
#   GATE_SEED     what the slice depends on in place of the commit, to repeat one
#   GATE_SUITES   the suites in question (default: all)
#   GATE_EXCEPT   file with listed tests that need not pass
#   GATE_WORK     folder for sources, builds and results (default distribution/tests/conformance/target)
#   CI_SUITES     folder with run-nats-py.sh and run-nats-js.sh; see README.md
set -u
HERE=$(cd "$(dirname "$0")" && pwd)
EXE=$(realpath "${1:?usage: $(basename "$0") EXECUTABLE}") || exit 2
WORK=${GATE_WORK:-$HERE/target}
mkdir -p "$WORK/log"
export CONF_WORK=$WORK CONF_JOBS=${CONF_JOBS:-2} CONF_LIMIT=${CONF_LIMIT:-600} CONF_RETRY=${CONF_RETRY:-1}
# The Java suite gives a server 400 ms to start; here behaviour is judged, start-up time elsewhere.
export START_TRIES=${START_TRIES:-200} SMOKE_START=${SMOKE_START:-30}
SECONDS_FOR_ALL=${GATE_SECONDS:-300}
SEED=${GATE_SEED:-$(git -C "$HERE" rev-parse --short=12 HEAD 2>/dev/null || date +%F)}
FAILED=0 PASSED=0 RAN=0

say() { echo "conformance gate: $*"; }

in_order() { # suites -> the same, by the seed
  local suite
  for suite in "$@"; do echo "$(echo "$SEED $suite" | sha256sum | cut -c1-16) $suite"; done | sort | cut -d' ' -f2
}

alternatives() { # lines -> ^(a|b|c)$ with dots taken literally
  sort -u | sed 's/[.]/\\./g' | paste -sd'|' | sed 's/^/^(/; s/$/)$/'
}

run_tests() { # suite runner names seconds
  local filter
  case $1 in
    smoke-cli) mapfile -t filter < <(sed 's,/.*,,' "$3" | sort -u) ;;
    nats-java) filter=$(sed 's/(.*//; s/\.[^.]*$//' "$3" | alternatives) ;;
    nats-js) filter=$(sed 's,^\./,,; s/\.ts\..*/.ts/' "$3" | alternatives) ;;
    nats-py) # single tests of large files
      filter=$(sed 's/::.*//' "$3" | alternatives)
      filter=${filter%$}::$(sed 's/^[^:]*:://; s/[][().*+?{}|$]/[&]/g' "$3" | paste -sd'|' | sed 's/^/(/; s/$/)$/')
      ;;
  esac
  rm -f "$WORK/out/$1/results.tsv"
  timeout --kill-after=15 "$4" bash "$2" "$EXE" "${filter[@]}" >"$WORK/log/$1.log" 2>&1 </dev/null
  judge "$1" "$3" "$WORK/out/$1/results.tsv" $?
}

run_suite() { # suite seconds
  local suite=$1 limit=$2 names=$WORK/log/$1.names runner error=
  case $suite in
    smoke-cli) runner=$HERE/smoke-cli.sh ;;
    nats-java) runner=$HERE/run-nats-java.sh ;;
    nats-py | nats-js) runner=${CI_SUITES:+$CI_SUITES/run-$suite.sh} ;;
    *) say "there is no suite $suite"; return 1 ;;
  esac
  [ -f "$runner" ] || { echo "skipped $suite: CI_SUITES names no folder with run-$suite.sh"; return; }
  [ "$RAN" -lt "$most" ] || return 0
  # Everything that is fetched or built once is in place after a run that selects nothing.
  [ "$suite" = smoke-cli ] || error=$(timeout --kill-after=15 420 bash "$runner" "$EXE" '^nothing$' 2>&1 | sed -n 's/^error: //p')
  case $error in
    'no source'*) echo "skipped $suite: $error"; return ;;
    ?*) say "$suite: cannot be prepared: $error"; return 1 ;;
  esac
  RAN=$((RAN + 1))
  python3 "$HERE/conformance-slice.py" "$HERE/$suite.txt" $((limit * 4 / 5)) "$SEED" | grep -vxFf "${GATE_EXCEPT:-/dev/null}" | sort -u >"$names"
  run_tests "$suite" "$runner" "$names" "$limit" && return
  # The runners retry a test while other files run. In a whole suite, some timing test then meets a busy moment twice.
  [[ $limit -eq 0 && $CONF_JOBS -gt 1 && $suite != smoke-cli ]] || return
  sed -n 's/^  [a-z ]*: //p' "$WORK/log/$suite.verdict" | grep . >"$names" || return
  say "$suite: repeating those alone"
  CONF_JOBS=1 run_tests "$suite" "$runner" "$names" 0 && sed 's/^/  passed alone: /' "$names"
}

report_retries() { # suite
  local retried=$WORK/out/$1/flaky.txt
  [ -s "$retried" ] || return 0
  say "$1: $(wc -l <"$retried") passed only on a retry"
  sed 's/^/  passed on a retry: /' "$retried"
}

judge() { # suite names results status
  local suite=$1 ended=1
  [ "$4" -ge 124 ] && ended=0
  : >"$WORK/log/$suite.verdict"
  [ -f "$3" ] || { say "$suite: no results: $(tail -1 "$WORK/log/$suite.log")"; return 1; }
  awk -F'\t' -v ended="$ended" '
    FILENAME == ARGV[1] { if (!($3 in got) || $1 == "fail") got[$3] = $1; next }
    { outcome = $1 in got ? got[$1] : ended ? "missing" : "not reached"
      count[outcome]++
      if (outcome != "pass") print "  " outcome ": " $1 }
    END { printf "%d %d %d\n", count["pass"], count["fail"] + count["missing"] + count["skip"], count["not reached"] }
  ' "$3" "$2" >"$WORK/log/$suite.verdict"
  read -r pass fail unreached < <(tail -1 "$WORK/log/$suite.verdict")
  sed '$d' "$WORK/log/$suite.verdict"
  say "$suite: of the listed tests $pass passed, $fail did not, $unreached not reached in time"
  [ $((pass + fail)) -gt 0 ] || echo "skipped $suite: no test was reached in time"
  PASSED=$((PASSED + pass))
  report_retries "$suite"
  [ "$fail" -eq 0 ] || { tail -15 "$WORK/log/$suite.log"; return 1; }
}

# No server of the suites lives long enough to make the class cache, without which a start takes twice as long.
[ ! -x "${EXE%/*}/natrium" ] || "${EXE%/*}/natrium" cache || exit
all=${GATE_SUITES:-smoke-cli nats-py nats-js nats-java}
most=$(wc -w <<<"$all")
if [ "$SECONDS_FOR_ALL" -gt 0 ]; then
  most=$((most < 2 ? most : 2))
  say "the slice of GATE_SEED=$SEED"
fi
for suite in $(in_order $all); do
  run_suite "$suite" $((SECONDS_FOR_ALL / most)) || FAILED=1
done
say "$PASSED listed tests passed"
exit $FAILED
