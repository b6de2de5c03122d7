#!/bin/bash
# Runs the first commands of README.md in the current directory as they are written: build and start, send a message in the
# browser, store and read one with the CLI, drop in a plugin, and press Ctrl-C.
#   readme.sh [bash|zsh|pwsh]   the shell for the command that builds and starts the server; the default is bash
# Needs the nats CLI, and what plugins/monitoring/src/test/browser/run.sh needs.
set -euo pipefail
shell=${1:-bash}

fail() {
  echo "readme: $*" >&2
  exit 1
}

first_steps=$(sed -n '/^## Build, run and test/,/^To run the tests/p' README.md)
mapfile -t commands < <(sed -n 's/^    //p' <<<"$first_steps")
[[ ${commands[0]:-} == mvn\ * && ${commands[1]:-} == nats\ * ]] ||
  fail "expected one Maven command and commands of the CLI under \"Build, run and test\""
link=$(sed -n 's/.*\(http:[^ ]*token=\).*/\1/p' <<<"$first_steps")
[ -n "$link" ] || fail "no link to the dashboard is named"
payload=$(printf '%s\n' "${commands[@]}" | sed -n 's/^nats pub .* //p')
[ -n "$payload" ] || fail "no command publishes a message"

# A new user has no store, and no context that sends the CLI to another server.
work=$(mktemp -d)
unset "${!NATS_@}"
export TMPDIR=$work XDG_CONFIG_HOME=$work XDG_STATE_HOME=$work
echo "$shell\$ ${commands[0]}"
: >"$work/log"
# As in a terminal, the command has a process group of its own, and does not ignore SIGINT.
setsid env --default-signal=INT "$shell" -c "${commands[0]}" >>"$work/log" 2>&1 &
session=$!
is_running() { pgrep --session $session --runstates D,R,S,T >/dev/null; }
stop() {
  pkill -KILL --session $session || true
  rm -rf "$work" distribution/full/target/natrium-*/plugins/door.jar
}
trap stop EXIT

deadline=$((SECONDS + 480))
until grep -q 'Server is ready' "$work/log" && grep -qF "$link" "$work/log"; do
  if ! kill -0 $session 2>/dev/null || [ $SECONDS -ge $deadline ]; then
    fail "the server did not start: $(cat "$work/log")"
  fi
  sleep 0.2
done

grep -q 'Clients on this machine may connect' "$work/log" || fail "other machines reach the server: $(cat "$work/log")"
page=$link$(sed -n 's/.*?token=\([0-9a-f]*\).*/\1/p' "$work/log")
README_PAGE=$page plugins/monitoring/src/test/browser/run.sh distribution/full/target/natrium-*/bin/nats-server readme.mjs

for command in "${commands[@]:1}"; do
  echo "\$ $command"
  bash -c "$command" | tee "$work/output"
done
grep -qxF "$payload" "$work/output" || fail "the last command did not show the message \"$payload\""

plugin_block() { sed -n '/^## Drop in a plugin/,/^## Limits/p' README.md | sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{//!p}"; }
plugin_block java >"$work/Door.java"
ln -s "$PWD/distribution" "$work/"
plugin_block sh | (cd "$work" && bash -ex)
deadline=$((SECONDS + 60))
until { nats pub greeting hi 2>&1 || true; } | grep -q 'Authorization Violation'; do
  [ $SECONDS -lt $deadline ] || fail "the plugin keeps nobody out: $(cat "$work/log")"
  sleep 0.2
done
nats --token sesame pub greeting hi

echo "Ctrl-C"
kill -INT -- -$session
deadline=$((SECONDS + 60))
while is_running; do
  [ $SECONDS -lt $deadline ] || fail "Ctrl-C has left $(pgrep --list-full --session $session)"
  sleep 0.2
done
grep -q 'Server Exiting' "$work/log" || fail "the server did not stop in order: $(cat "$work/log")"
