#!/bin/bash
# Runs a single file as an unprivileged user, in a root file system that has no Java and only the
# programs that the manual lists. Needs root for chroot and mount, and the nats command line.
#
#   single-file.sh FILE JAR      JAR: the example plugin time-service
#
# BUSYBOX names a BusyBox to take the programs from. OPTIONAL='' leaves out the optional ones.
set -Eeuo pipefail
: "${2:?usage: single-file.sh FILE JAR}"

if [ $$ != 1 ]; then
  work=$(mktemp -d)
  trap 'rmdir "$work"' EXIT
  # The mounts and the processes end with the namespaces.
  unshare --mount --pid --kill-child --mount-proc "$0" "$1" "$2" "$work"
  exit
fi

file=$1 jar=$2 root=$3 user=4242
log=$root/log
copies=$root/tmp/natrium-$user
as_user=(env -i PATH=/bin NATRIUM_CACHE=off "$(command -v chroot)" "--userspec=$user:$user" "$root")
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"; tail -n 30 "$log"' ERR

copy_libraries() {
  ldd "$1" | grep -o '/[^ ]*' | xargs cp --parents -t "$root"
}

make_root() {
  mount -t tmpfs -o mode=755 tmpfs "$root"
  mkdir "$root"/{bin,dev,proc,opt,opt/plugins,read-only,noexec,small}
  mkdir -m 1777 "$root/tmp"
  install -d -o $user "$root/data"
  for name in sh stat mkdir rm tail gzip tar sha256sum sync ${OPTIONAL-flock cksum}; do
    cp "${BUSYBOX:-$(type -P "$name")}" "$root/bin/$name"
    copy_libraries "$(type -P "$name")"
  done
  libc=$(ldd /bin/sh | grep -o '/[^ ]*/libc\.so[^ ]*')
  cp --parents "${libc%/*}"/lib{m.so.6,dl.so.2,rt.so.1,pthread.so.0} "$root"
  for name in null random urandom; do
    touch "$root/dev/$name"
    mount --bind "/dev/$name" "$root/dev/$name"
  done
  mount -t proc proc "$root/proc"
  mount -t tmpfs -o ro tmpfs "$root/read-only"
  mount -t tmpfs -o noexec tmpfs "$root/noexec"
  mount -t tmpfs -o size=8m tmpfs "$root/small"
  install "$file" "$root/opt/natrium"
  echo 'max_payload: 1000' >"$root/opt/server.conf"
}

await() {
  for _ in {1..1200}; do
    "$@" &>/dev/null && return
    sleep 0.05
  done
  return 1
}

start() {
  : >"$log"
  "${as_user[@]}" /opt/natrium -c /opt/server.conf -a 127.0.0.1 -p -1 -js -sd /data -P /data/pid "$@" &>"$log" &
  server=$!
  await grep 'Server is ready' "$log"
  port=$(sed -n 's/.*Listening for client connections on .*://p' "$log")
  [ "$(<"$root/data/pid")" = $server ]
}

stop() {
  kill -TERM $server
  wait $server
}

client() { nats --no-context --timeout 30s --server "127.0.0.1:$port" "$@"; }
tells_time() { [[ $(client request --raw time.now '') == *T*:* ]]; }
has_new_limit() { [[ $(head -1 <"/dev/tcp/127.0.0.1/$port") == *'"max_payload":12345'* ]]; }
has_copies() { [ "$(find "$copies" -mindepth 1 -maxdepth 1 | wc -l)" = "$1" ]; }

# refuses_cache DIRECTORY REASON
refuses_cache() {
  if "${as_user[@]}" sh -c "NATRIUM_CACHE_DIR=$1 /opt/natrium -v" &>"$log"; then return 1; fi
  grep "$2.*set NATRIUM_CACHE_DIR" "$log"
}

umask 022
make_root
refuses_cache /read-only 'Read-only'
refuses_cache /noexec 'mounted noexec'
refuses_cache /small 'MB of free space'
install -d -o 4243 -m 777 "$copies"
refuses_cache /tmp 'belongs to another user'
rmdir "$copies"
echo 'ok: an unusable cache gets a remedy'

setsid "${as_user[@]}" /opt/natrium -v &
await compgen -G "$copies/*/lib"
kill -KILL -- -$!
wait $! 2>/dev/null || [ $? = 137 ]
"${as_user[@]}" /opt/natrium -v &
second=$!
start
wait $second
echo 'ok: two first starts at once, after a killed one'

client kv add colors >/dev/null
client kv put colors sky blue >/dev/null
echo 'ok: JetStream'

install -m 644 "$jar" "$root/opt/plugins/time.jar"
await tells_time
touch "$root/opt/plugins/time.jar"
await grep 'Plugin time-service reloaded' "$log"
tells_time
echo 'ok: a dropped jar is loaded and reloaded'

echo 'max_payload: 12345' >"$root/opt/server.conf"
kill -HUP $server
await has_new_limit
echo 'ok: SIGHUP'

"${as_user[@]}" /opt/natrium bundle --plugins jetstream --format file --output /tmp/newer
mv "$root/tmp/newer" "$root/opt/natrium"
"${as_user[@]}" /opt/natrium -t -c /opt/server.conf
has_copies 2
stop
"${as_user[@]}" /opt/natrium store check /data
has_copies 1
start
[ "$(client kv get colors sky --raw)" = blue ]
echo 'ok: a newer file keeps the data, and removes the old copy once that is unused'

stop
chown 4243 "$root/opt/plugins"
if "${as_user[@]}" /opt/natrium -t -c /opt/server.conf 2>"$log"; then false; fi
grep 'time.jar is refused: its directory is skipped' "$log"
start --plugins_dir /opt/plugins
tells_time
stop
echo "ok: another user's plugins are taken only with --plugins_dir"
