#!/bin/bash
# Boots a bare system and takes each package through installation, use, reload, a kill, upgrade and
# removal. The system has no network, and its folder stays as it was. Needs root and systemd-nspawn.
#
#   debootstrap --variant=minbase --include=systemd,rpm stable ROOT
#   service.sh ROOT NATS      NATS: the program of the nats command line
set -euo pipefail

inside=/packages/trials/service.sh
if [ "$0" != $inside ]; then
  : "${2:?usage: service.sh ROOT NATS}"
  exec systemd-nspawn --quiet --directory "$1" --volatile=overlay --private-network --register=no --keep-unit \
    --bind-ro "$(realpath "$(dirname "$0")/.."):/packages" --bind-ro "$(realpath "$2"):/usr/local/bin/nats" \
    --boot -- quiet systemd.run=$inside
fi

plugins=/usr/lib/natrium/plugins
export HOME=/root NATS_TIMEOUT=30s
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"; journalctl --no-pager -n 30 -u natrium' ERR
set -E

await() {
  for _ in {1..120}; do
    "$@" &>/dev/null && return
    sleep 0.5
  done
  return 1
}

first_message() {
  await nats kv add colors
  nats kv put colors sky blue >/dev/null
  echo "$1: first stored message after $SECONDS s"
}

has_value() { [ "$(nats kv get colors sky --raw)" = blue ]; }
has_changed_limit() { [[ $(head -1 </dev/tcp/127.0.0.1/4222) == *'"max_payload":12345'* ]]; }

# try_package NAME INSTALL REMOVE
try_package() {
  SECONDS=0
  $2
  systemctl enable --now natrium
  first_message "$1"
  server=/proc/$(systemctl show --value -p MainPID natrium)
  [ "$(stat -c %U "$server")" = natrium ]
  grep -qE '/natrium/cache/.*\.(aot|jsa)$' "$server/maps"

  echo 'max_payload: 12345' >>/etc/natrium/natrium.conf
  systemctl reload natrium
  await has_changed_limit
  kill -KILL "${server#/proc/}"
  await has_value

  natrium plugin install quotas --monitor http://127.0.0.1:8222
  echo 'a former version' >>$plugins/quotas.jar
  $2
  cmp $plugins/quotas.jar $plugins/../optional-plugins/*quotas*
  has_value
  has_changed_limit

  $3
  echo "$1: removal left" $(find /etc /usr /var -name '*natrium*' -prune -not -path '/var/lib/dpkg/*')
  [ ! -e /usr/lib/natrium ]
  grep -q 12345 /etc/natrium/natrium.conf*
  rm -r /etc/natrium /var/lib/natrium/jetstream
}

architecture=$(dpkg --print-architecture)
cd /packages/target
[ -z "$(command -v java || true)" ]
sha256sum --check --quiet SHA256SUMS
try_package deb "dpkg -i natrium_*_$architecture.deb" 'dpkg -r natrium'
# The database of rpm knows nothing of what dpkg has installed.
try_package rpm "rpm -U --force --nodeps natrium-*.$(uname -m).rpm" 'rpm -e natrium'

for archive in natrium-*-linux-"$architecture".tar.gz; do
  SECONDS=0
  tar -C /opt -xzf "$archive"
  NATRIUM_CACHE=off "/opt/${archive%-linux-*}/bin/nats-server" -l /tmp/archive.log &
  await nats pub greet Hello
  echo "$archive: first message after $SECONDS s"
  kill $!
  wait $!
done
echo 'all packages passed'
