#!/bin/bash
# machine.sh MACHINE TESTER SERVER [ARGUMENT...]: runs a tester whose servers believe that they are on another machine.
# The tester gets a copy of SERVER's installation that starts them so. distribution/docs/internals/testing.md describes the machines.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
usage() {
  echo "usage: $0 standard|device|pod|large|slow-disk|far TESTER INSTALLATION/bin/nats-server [ARGUMENT...]" >&2
  exit 2
}
if [ $# -lt 3 ] || [ ! -f "$3" ] || [ ! -x "$3" ]; then usage; fi
machine=$1 tester=$2 installation=$(dirname "$(dirname "$(realpath "$3")")")

# machine/nats-server reads these settings, except for the shards and the link, which the testers put into their configurations.
case $machine in
  standard) exec "${@:2}" ;;
  device) settings=(heap_mib=60) ;;
  pod) settings=(processors=32 memory_mib=384 cluster_memory_mib=448) ;;
  large) settings=(processors=32) && export RIG_FILE_SHARDS=8 ;;
  slow-disk) settings=(fsync_us=5000) ;;
  far) settings=() && export RIG_LINK='60 ms 20 Mbit/s' ;;
  *) usage ;;
esac

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
home=$work/natrium
export RIG_CARRIED=$work RIG_MACHINE=$home/machine
if [ "$machine" = device ]; then
  NATRIUM_CACHE=off "$installation/bin/natrium" bundle --small --output "$home"
else
  cp -a "$installation" "$home"
fi
mkdir "$home/machine"
mv "$home/bin/nats-server" "$home/machine/"
cp "$here/machine/nats-server" "$home/bin/"
printf '%s\n' "${settings[@]}" "work='$work'" >"$home/machine/settings"
[ "$machine" != slow-disk ] || cc -O2 -shared -fPIC -o "$work/slow_fsync.so" "$here/machine/slow_fsync.c"

status=0
"$tester" "$home/bin/nats-server" "${@:4}" || status=$?
[ -f "$work/used" ] || echo "not tried $machine: $tester has started no server on this machine"
if [ "$machine" = far ]; then
  carried=$(find "$work" -maxdepth 1 -name '*.bytes' -exec cat {} + |
    awk '$2 > 0 { sum[$1] += $2 } END { for (kind in sum) printf "far: the links have carried %.0f bytes of %s\n", sum[kind], kind }' | sort)
  echo "${carried:-not tried far: $tester has sent nothing over a link between servers}"
fi
# A tester that kills servers itself could overlook one that the limit has killed.
if [ -s "$work/killed" ]; then
  sed "s/^/FAILED $machine: /" "$work/killed"
  exit 1
fi
exit $status
