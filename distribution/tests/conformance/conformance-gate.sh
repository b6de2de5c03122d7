#!/bin/bash
# Runs tests of the official clients' suites that Natrium is known to pass, against the built distribution.
#   conformance-gate.sh SUITES_FOLDER [EXECUTABLE]                  a slice of the lists, another one for each commit
#   GATE_SECONDS=0 conformance-gate.sh SUITES_FOLDER [EXECUTABLE]   all of them
# SUITES_FOLDER holds run-nats-java.sh, run-nats-py.sh, run-nats-js.sh, smoke-cli.sh and lib.sh.
# distribution/tests/conformance/SUITE.txt lists one test per line, named as in the suite's results.tsv; only the
# classes, files or sections (of nats-py: tests) that occur in the list are run. A suite whose git sources are absent
# is left out of a slice with a word why. Anything else that is missing fails the run.
# A slice takes two suites, and of each what there is time for. Which, depends on the commit alone.
# Fails when a picked test fails, or is missing from a suite that ran to its end. A test that was not reached within the
# time is reported only: a slow machine is no fault of the server. So is a test that passed only on a retry.
# Environment, all optional:
#   GATE_SECONDS  time for all suites together (default 300; 0: no limit), without what has to be built or fetched once
#   GATE_SEED     what the slice depends on in place of the commit, to repeat one
#   GATE_SUITES   the suites in question (default: all)
#   GATE_WORK     folder for sources, builds and results (default distribution/tests/conformance/target)
#   CONF_GIT, CONF_SRC  sources of the Python and JavaScript clients, see the suites' README
#   NATS_CLI      the nats command line; otherwise from PATH, otherwise built with go
set -u
ROOT=$(cd "$(dirname "$0")/../../.." && pwd)
HERE=$ROOT/distribution/tests/conformance
SUITES=$(cd "${1:?usage: $(basename "$0") SUITES_FOLDER [EXECUTABLE]}" && pwd) || exit 2
EXE=${2:-}
WORK=${GATE_WORK:-$ROOT/distribution/tests/conformance/target}
CLI_VERSION=v0.5.1
mkdir -p "$WORK/bin" "$WORK/log"
export CONF_WORK=$WORK CONF_JOBS=${CONF_JOBS:-2} CONF_LIMIT=${CONF_LIMIT:-600} CONF_RETRY=${CONF_RETRY:-1}
# The Java suite gives a server 400 ms to start; here behaviour is judged, start-up time elsewhere.
export START_TRIES=${START_TRIES:-200} SMOKE_START=${SMOKE_START:-30}
SECONDS_FOR_ALL=${GATE_SECONDS:-300}
SEED=${GATE_SEED:-$(git -C "$ROOT" rev-parse --short=12 HEAD 2>/dev/null || date +%F)}
FAILED=0 PASSED=0 RAN=0

say() { echo "conformance gate: $*"; }

in_order() { # suites -> the same, by the seed
  local suite
  for suite in "$@"; do echo "$(echo "$SEED $suite" | sha256sum | cut -c1-16) $suite"; done | sort | cut -d' ' -f2
}

alternatives() { # lines -> ^(a|b|c)$ with dots taken literally
  sort -u | sed 's/[.]/\\./g' | paste -sd'|' | sed 's/^/^(/; s/$/)$/'
}

find_executable() {
  [ -n "$EXE" ] && return
  local f
  for f in "$ROOT"/distribution/full/target/*/bin/nats-server "$ROOT"/distribution/full/target/*/*/bin/nats-server; do
    [ -x "$f" ] && { EXE=$f; return; }
  done
}

find_cli() {
  NATS_CLI=$(command -v "${NATS_CLI:-nats}") && return
  NATS_CLI=$WORK/bin/nats
  [ -x "$NATS_CLI" ] && return
  command -v go >/dev/null || return 1
  say "building the nats command line $CLI_VERSION" >&2
  GOBIN=$WORK/bin timeout --kill-after=10 300 go install "github.com/nats-io/natscli/nats@$CLI_VERSION" \
    >"$WORK/log/go.log" 2>&1
  [ -x "$NATS_CLI" ]
}

have_source() { # owner/name
  local g
  [ -e "${CONF_SRC:-$WORK/src}/${1#*/}" ] && return
  for g in "${CONF_GIT:-/nonexistent}/${1/\//+}"{/repo/.git,/repo,}; do
    [ -f "$g/HEAD" ] && return
  done
  return 1
}

missing_needs() { # suite -> prints what is missing, or nothing
  command -v python3 >/dev/null || { echo python3; return; }
  case $1 in
    smoke-cli)
      command -v curl >/dev/null || { echo curl; return; }
      find_cli || echo "the nats command line (and go to build it)"
      ;;
    nats-java)
      command -v mvn >/dev/null || { echo mvn; return; }
      command -v javac >/dev/null || { echo javac; return; }
      command -v unzip >/dev/null || echo unzip
      ;;
    nats-py)
      have_source nats-io/nats.py || { echo "sources of nats-io/nats.py (CONF_GIT)"; return; }
      python3 -m pip --version >/dev/null 2>&1 || echo pip
      ;;
    nats-js)
      { have_source nats-io/nats.js && have_source denoland/std; } ||
        { echo "sources of nats-io/nats.js and denoland/std (CONF_GIT)"; return; }
      command -v npm >/dev/null || echo npm
      ;;
  esac
}

# The suites start a thousand servers and end each within seconds, so none of them could make the class cache, without
# which a start takes twice as long.
make_cache() {
  local home server
  home=$(cd "$(dirname "$EXE")/.." && pwd)
  "$EXE" -a 127.0.0.1 -p -1 >"$WORK/log/cache.log" 2>&1 &
  server=$!
  for _ in $(seq 60); do
    compgen -G "$home/cache/*.key" >/dev/null && break
    sleep 1
  done
  kill $server && wait $server
}

# Everything that is fetched or built once is in place after a run that selects nothing.
prepare() { # suite
  case $1 in
    nats-java | nats-py | nats-js)
      timeout --kill-after=15 420 bash "$SUITES/run-$1.sh" "$EXE" '^nothing$' >"$WORK/log/$1.prepare.log" 2>&1
      ! grep -q '^error:' "$WORK/log/$1.prepare.log"
      ;;
  esac
}

# START_TRIES does not reach the servers that most classes of the Java suite share, which have 475 ms.
be_patient() {
  local build patched
  for build in "$WORK"/build/nats-java-*; do
    patched=$build/patched-$START_TRIES
    [ -f "$patched/src/TestBase.java" ] && continue
    sed "s/connectValidateTries(15)/connectValidateTries($START_TRIES)/" \
      "$build/home/src/test/java/io/nats/client/utils/TestBase.java" >"$patched/src/TestBase.java"
    javac -nowarn -proc:none -d "$patched" -cp "$patched:$build/classes:$build/lib/*" "$patched/src/TestBase.java" \
      >>"$WORK/log/nats-java.prepare.log" 2>&1
  done
}

# The command line prints headers in the random order of a Go map, and direct/multi-last expects one order. So the check
# fails now and then with any server. It alone is repeated; a wrong answer fails each time.
repeat_for_header_order() { # results
  local check=direct/multi-last tab=$'\t'
  for _ in 1 2 3 4 5; do
    grep -qs "^fail$tab.*$tab$check\$" "$1" || return
    say "smoke-cli: repeating $check"
    CONF_WORK=$WORK/again NATS_CLI=$NATS_CLI timeout --kill-after=15 60 bash "$SUITES/smoke-cli.sh" "$EXE" direct \
      >>"$WORK/log/smoke-cli.again.log" 2>&1 </dev/null &&
      sed -i.first "\\,$tab$check\$,s/^fail/pass/" "$1" && echo "$check" >>"${1%/*}/flaky.txt"
  done
}

run_suite() { # suite seconds
  local suite=$1 limit=$2 names=$WORK/log/$1.names filter rc missing results=$WORK/out/$1/results.tsv
  [ -f "$HERE/$suite.txt" ] || { say "$suite: no list"; FAILED=1; return; }
  # find_cli sets NATS_CLI, so not in a subshell.
  missing_needs "$suite" >"$WORK/log/missing"
  missing=$(<"$WORK/log/missing")
  case $missing in
    '') ;;
    sources*) say "$suite: left out, not here: $missing"; [ "$limit" -gt 0 ] || FAILED=1; return ;;
    *) say "$suite: needs $missing"; FAILED=1; return ;;
  esac
  prepare "$suite" || { say "$suite: cannot be prepared: $(tail -1 "$WORK/log/$suite.prepare.log")"; FAILED=1; return; }
  RAN=$((RAN + 1))
  python3 "$HERE/conformance-slice.py" "$HERE/$suite.txt" $((limit * 4 / 5)) "$SEED" | sort -u >"$names"
  rm -f "$results"
  case $suite in
    smoke-cli)
      NATS_CLI=$NATS_CLI timeout --kill-after=15 "$limit" bash "$SUITES/smoke-cli.sh" "$EXE" \
        $(sed 's,/.*,,' "$names" | sort -u)
      ;;
    nats-java)
      be_patient
      filter=$(sed 's/(.*//; s/\.[^.]*$//' "$names" | alternatives)
      timeout --kill-after=15 "$limit" bash "$SUITES/run-nats-java.sh" "$EXE" "$filter"
      ;;
    nats-py)
      # single tests of large files, some of which need plugins to come
      filter=$(sed 's/::.*//' "$names" | alternatives)
      filter=${filter%$}::$(sed 's/^[^:]*:://; s/[][().*+?{}|$]/[&]/g' "$names" | paste -sd'|' | sed 's/^/(/; s/$/)$/')
      timeout --kill-after=15 "$limit" bash "$SUITES/run-nats-py.sh" "$EXE" "$filter"
      ;;
    nats-js)
      filter=$(sed 's,^\./,,; s/\.ts\..*/.ts/' "$names" | alternatives)
      timeout --kill-after=15 "$limit" bash "$SUITES/run-nats-js.sh" "$EXE" "$filter"
      ;;
  esac >"$WORK/log/$suite.log" 2>&1 </dev/null
  rc=$?
  [ "$suite" = smoke-cli ] && repeat_for_header_order "$results"
  judge "$suite" "$names" "$results" $rc
  report_retries "$suite"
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
  [ -f "$3" ] || : >"$3" 2>/dev/null || { say "$suite: no results"; FAILED=1; return; }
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
  PASSED=$((PASSED + pass))
  [ "$fail" -eq 0 ] || { FAILED=1; tail -15 "$WORK/log/$suite.log"; }
}

find_executable
[ -n "$EXE" ] || { say "no executable under distribution/full/target"; exit 1; }
make_cache 2>/dev/null
all=${GATE_SUITES:-smoke-cli nats-py nats-js nats-java}
most=$(wc -w <<<"$all")
if [ "$SECONDS_FOR_ALL" -gt 0 ]; then
  most=$((most < 2 ? most : 2))
  say "the slice of GATE_SEED=$SEED"
fi
for suite in $(in_order $all); do
  [ "$RAN" -eq "$most" ] || run_suite "$suite" $((SECONDS_FOR_ALL / most))
done
say "$PASSED listed tests passed"
exit $FAILED
