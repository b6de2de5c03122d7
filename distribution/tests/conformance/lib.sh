# shellcheck shell=bash
# Shared by the runner scripts. Source it; do not run it.
#
# Every script:  run-SUITE.sh /path/to/nats-server-compatible-executable [FILTER]
# Environment, all optional:
#   CONF_WORK   where everything is unpacked, built and written   (default: ./.conformance)
#   CONF_LIMIT  seconds one test class/file/program may take (default 600)
#   CONF_NET    own: each test class/file runs in network and process namespaces of its own, so fixed ports do not
#               collide and nothing is left behind (needs root); host: not. Default: own where that works
#   CONF_JOBS   test classes/files run at the same time (default 1; more only with CONF_NET=own)
# Results: $CONF_WORK/out/SUITE/{failed.txt,results.tsv,log/}; last line of output:
#   N passed, M failed, K skipped

set -u
# What a namespace of our own needs: loopback, and one more interface, because a server that listens on 0.0.0.0 tells
# its clients only the addresses that are not loopback's.
# shellcheck disable=SC2016
NET_UP='ip link set lo up
  for kind in dummy "veth peer name conf1" bridge; do ip link add conf0 type $kind 2>/dev/null && break; done
  ip addr add 10.99.0.1/24 dev conf0; ip link set conf0 up; ip link set conf1 up 2>/dev/null'
die() { echo "error: $*" >&2; exit 2; }

conf_begin() { # suite exe
  SUITE=$1
  [ -n "${2:-}" ] || die "usage: $(basename "$0") /path/to/server-executable [FILTER]"
  EXE=$(readlink -f "$(command -v "$2" || echo "$2")")
  [ -x "$EXE" ] || die "not executable: $2"
  CONF_WORK=$(mkdir -p "${CONF_WORK:-.conformance}" && cd "${CONF_WORK:-.conformance}" && pwd)
  CONF_LIMIT=${CONF_LIMIT:-600}
  OUT=$CONF_WORK/out/$SUITE
  rm -rf "$OUT"; mkdir -p "$OUT/log" "$OUT/running"
  : >"$OUT/failed.txt"; : >"$OUT/results.tsv"
  # Suites that look "nats-server" up on PATH find the one under test first. It is a two-line wrapper and not a
  # symbolic link, so that a launcher which looks for its own home through $0 still finds it.
  BIN=$CONF_WORK/bin/$SUITE
  rm -rf "$BIN"; mkdir -p "$BIN"
  printf '#!/bin/sh\nexec "%s" "$@"\n' "$EXE" >"$BIN/nats-server"
  chmod +x "$BIN/nats-server"
  export PATH="$BIN:$PATH"
  # Stores that a test forgets to place land here and not in the shared temporary folder.
  export TMPDIR=$CONF_WORK/tmp/$SUITE
  export XDG_STATE_HOME=$TMPDIR/state
  rm -rf "$TMPDIR"; mkdir -p "$TMPDIR"
  if [ -z "${CONF_NET:-}" ]; then
    CONF_NET=host
    unshare --net --pid --fork --kill-child --mount-proc sh -c 'ip link set lo up' 2>/dev/null && CONF_NET=own
  fi
  CONF_JOBS=${CONF_JOBS:-1}
  [ "$CONF_NET" = own ] || CONF_JOBS=1
  CONF_T0=$(date +%s)
  trap conf_stop INT TERM
  echo "suite $SUITE against: $("$EXE" -v 2>&1 | head -1)"
}

conf_stop() {
  local p
  jobs -rp | xargs -r kill 2>/dev/null
  for p in "$OUT"/running/*; do kill -KILL -- "-${p##*/}" 2>/dev/null; done
  exit 130
}

# Runs a command in a process group of its own, ends it (and every server that it left behind) after CONF_LIMIT.
conf_group() { # logfile command...
  local log=$1 pid rc; shift
  if [ "$CONF_NET" = own ]; then
    # shellcheck disable=SC2016
    setsid timeout --kill-after=10 "$((CONF_LIMIT + 10))" unshare --net --pid --fork --kill-child --mount-proc \
      sh -c "$NET_UP"'; limit=$1; shift; timeout --kill-after=5 "$limit" "$@"; exit $?' conf "$CONF_LIMIT" "$@" \
      >"$log" 2>&1 </dev/null &
  else
    setsid timeout --kill-after=10 "$CONF_LIMIT" "$@" >"$log" 2>&1 </dev/null &
  fi
  pid=$!
  : >"$OUT/running/$pid" # conf_stop ends what is listed here
  wait $pid; rc=$?
  rm -f "$OUT/running/$pid"
  kill -TERM -- -$pid 2>/dev/null && { sleep 0.3; kill -KILL -- -$pid 2>/dev/null; }
  return $rc
}

# Runs a shell function in the background, at most CONF_JOBS at a time, with a temporary folder and a state folder
# of its own (for the servers' default stores). The function leaves its lines in a file and calls conf_add on it.
conf_job() { # name function arguments...
  local folder=$TMPDIR/$1; shift
  while [ "$(jobs -rp | wc -l)" -ge "$CONF_JOBS" ]; do wait -n; done
  (mkdir -p "$folder"; TMPDIR=$folder XDG_STATE_HOME=$folder/state "$@"; rm -rf "$folder") &
}
conf_add() { # file with result lines, name, start time
  cat "$1" >>"$OUT/results.tsv"
  echo "$2: $(grep -c ^pass "$1") passed, $(grep -c ^fail "$1") failed, $(grep -c ^skip "$1") skipped, $(( $(date +%s) - $3 )) s"
}

# results.tsv holds: outcome(pass|fail|skip) TAB seconds TAB test name
conf_end() {
  local p f k
  wait
  sort -t "$(printf '\t')" -k3 -o "$OUT/results.tsv" "$OUT/results.tsv"
  p=$(grep -c '^pass' "$OUT/results.tsv"); f=$(grep -c '^fail' "$OUT/results.tsv"); k=$(grep -c '^skip' "$OUT/results.tsv")
  awk -F'\t' '$1=="fail"{print $3}' "$OUT/results.tsv" | sort >"$OUT/failed.txt"
  echo "took $(( $(date +%s) - CONF_T0 )) s; failed tests in $OUT/failed.txt"
  echo "$p passed, $f failed, $k skipped"
  [ "$f" -eq 0 ]
}
