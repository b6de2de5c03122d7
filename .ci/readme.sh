#!/bin/bash
# Runs the first commands of README.md in the current directory as they are written: build, start, store and read a message, and drop in a plugin.
set -euo pipefail

fail() {
  echo "readme: $*" >&2
  exit 1
}

mapfile -t commands < <(sed -n '/^## Build, run and test/,/^To run the tests/s/^    //p' README.md)
[[ ${commands[0]:-} == mvn\ * && ${commands[1]:-} == */bin/nats-server\ * && ${commands[2]:-} == nats\ * ]] ||
  fail "expected a build command, a server and commands of the CLI under \"Build, run and test\""
payload=$(printf '%s\n' "${commands[@]}" | sed -n 's/^nats pub .* //p')
[ -n "$payload" ] || fail "no command publishes a message"

echo "\$ ${commands[0]}"
bash -c "${commands[0]}"

# A new user has no store, and no context that sends the CLI to another server.
work=$(mktemp -d)
unset "${!NATS_@}"
export TMPDIR=$work XDG_CONFIG_HOME=$work
echo "\$ ${commands[1]}"
: >"$work/log"
NATRIUM_CACHE=off bash -c "exec ${commands[1]}" >>"$work/log" 2>&1 &
server=$!
stop() {
  if kill $server 2>/dev/null; then wait $server || true; fi
  rm -rf "$work" distribution/full/target/natrium-*/plugins/door.jar
}
trap stop EXIT

deadline=$((SECONDS + 60))
until grep -q 'Server is ready' "$work/log"; do
  if ! kill -0 $server 2>/dev/null || [ $SECONDS -ge $deadline ]; then
    fail "the server did not start: $(cat "$work/log")"
  fi
  sleep 0.2
done

for command in "${commands[@]:2}"; do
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
