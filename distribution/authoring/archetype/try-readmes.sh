#!/bin/bash
# try-readmes.sh [KIND...]: runs the five commands in the README of each kind of the archetype, on free ports.
# The first installs Natrium's artifacts into the local Maven repository; INSTALLED=1 skips it. Needs nats and python3.
# Without redis-cli, the last command of the kind protocol is not tried.
set -euo pipefail
NATRIUM_SOURCE=$(cd "$(dirname "$0")/../../.." && pwd)
export NATRIUM_SOURCE
declare -A examples=([service]=hello-plugin [authenticator]=door-auth [transport]=extra-port [protocol]=redis-pubsub [interceptor]=stamp-interceptor)
[ $# -gt 0 ] || set -- "${!examples[@]}"

work=$(mktemp -d)
maven=
stop() {
  if [ -n "$maven" ] && kill "$maven" 2>/dev/null; then wait "$maven" || true; fi
  maven=
}
trap 'stop; rm -rf "$work"' EXIT
unset "${!NATS_@}"
export XDG_CONFIG_HOME=$work XDG_STATE_HOME=$work

fail() {
  tail -n 60 "$work/log" >&2
  echo "FAILED $kind: $*" >&2
  exit 1
}

read_commands() {
  mapfile -t commands < <(awk '/^```/ { inside = !inside; next } inside' "$1")
  [ ${#commands[@]} -eq 5 ] || fail "$1 does not have five commands"
}

free_port() {
  python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])'
}

for kind in "$@"; do
  cd "$work"
  : >log
  example=${examples[$kind]:?there is no such kind}
  read_commands "$NATRIUM_SOURCE/distribution/authoring/examples/$example/README.md"
  [ -n "${INSTALLED:-}" ] || bash -c "${commands[0]}" >log 2>&1 || fail "${commands[0]}"
  INSTALLED=1

  # Under another name, and the default kind without its flag.
  generate=${commands[1]/=$example/=my-$kind}
  bash -c "${generate/ -Dkind=service/}" >log 2>&1 || fail "$generate"
  read_commands "my-$kind/README.md"
  [ "${commands[1]}" = "$generate" ] || fail "the README would make another project: ${commands[1]}"
  eval "${commands[2]}"

  port=$(free_port) extra=$(free_port)
  sed -i.orig "s/ 4222/ $port/; s/:4333/:$extra/" server.conf
  bash -c "exec ${commands[3]}" >"$work/log" 2>&1 &
  maven=$!
  deadline=$((SECONDS + 600))
  until grep -qF "127.0.0.1:$port" "$work/log" && grep -q 'Server is ready' "$work/log"; do
    if ! kill -0 $maven 2>/dev/null || [ $SECONDS -ge $deadline ]; then fail "${commands[3]}"; fi
    sleep 0.5
  done
  grep -q 'Tests run: [1-9].*Failures: 0, Errors: 0, Skipped: 0' target/failsafe-reports/*ContractIT.txt || fail "no contract test ran"

  if [[ ${commands[4]} == redis-cli* ]] && ! command -v redis-cli >/dev/null; then
    stop
    echo "ok     $kind: four commands; the fifth is not tried, because redis-cli is missing"
    continue
  fi

  expected=$(grep -o 'It prints .*' README.md | cut -d '`' -f 2)
  NATS_URL=127.0.0.1:$port timeout 60 bash -ec "${commands[4]/:4333/:$extra}; wait" >"$work/output" 2>&1 || fail "$(cat "$work/output")"
  grep -qF "$expected" "$work/output" || fail "the client did not print \"$expected\": $(cat "$work/output")"
  stop
  echo "ok     $kind: $(grep -F "$expected" "$work/output")"
done
