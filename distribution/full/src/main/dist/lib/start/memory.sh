# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Sets heap and direct to our limits on the heap and on buffers, where the user has set none.

# Sets mib to the size at the end of $1, such as 2g, or to 0.
to_mib() {
  size=${1#*=}
  mib=${size%[kKmMgGtT]}
  case $mib in '' | 0* | *[!0-9]* | ????????????????*) mib=0 ;; esac
  case $size in
    *[tT]) mib=$((mib * 1048576)) ;;
    *[gG]) mib=$((mib * 1024)) ;;
    *[mM]) ;;
    *[kK]) mib=$((mib / 1024)) ;;
    *) mib=$((mib / 1048576)) ;;
  esac
}

limit=
smaller() {
  [ -r "$1" ] || return
  read -r bytes <"$1" || return
  case $bytes in
    '' | *[!0-9]* | ????????????????*) return ;; # "max", or a number that means none
  esac
  if [ -z "$limit" ] || [ "$bytes" -lt "$limit" ]; then limit=$bytes; fi
}
cgroups=${NATRIUM_CGROUP_ROOT-/sys/fs/cgroup}
smaller "$cgroups/memory.max"
smaller "$cgroups/memory/memory.limit_in_bytes"
if [ -r /proc/self/cgroup ]; then
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) smaller "$cgroups$path/memory.max" ;;
      *,memory,*) smaller "$cgroups/memory$path/memory.limit_in_bytes" ;;
    esac
  done </proc/self/cgroup
fi

heap='' direct=''
if [ -n "$limit" ]; then
  mib=$((limit / 1048576))
  export NATRIUM_CONTAINER_MIB=$mib # JetStream warns of its own minimum
  [ $mib -lt 96 ] &&
    echo "${0##*/}: this container has $mib MiB of memory; give it 96 MiB, or the server may be killed" >&2
  heap=-Xmx$((mib > 48 ? mib / 2 : 24))m
  # Buffers get what the heap and the JVM itself leave of 90 %, up to a quarter. The heap does not give
  # way, because a store may need all of it to open. G1, which large heaps get, has tables of its own.
  jvm=$((mib < 800 ? 104 : 144 + mib / 50))
  buffers=$((mib * 2 / 5 - jvm))
  [ $buffers -lt 48 ] && buffers=48
  [ $buffers -gt $((mib / 4)) ] && buffers=$((mib > 64 ? mib / 4 : 16))
  direct=-XX:MaxDirectMemorySize=${buffers}m
fi
for option in $file_defaults; do
  case $option in
    -Xmx*) heap=$option ;;
    -XX:MaxDirectMemorySize=*) direct=$option ;;
  esac
done
is_decided MaxHeapSize && heap=
is_decided MaxDirectMemorySize && direct=

# The JVM refuses a maximum below the initial size.
if [ -n "$heap" ] && [ -n "$given_initial" ]; then
  to_mib "${heap#-Xmx}"
  most=$mib
  to_mib "$given_initial"
  [ "$mib" -ge "$most" ] && heap=-Xmx${given_initial#*=}
fi

# What waits to be sent to clients may take half of the buffers.
to_mib "$direct$given_direct"
[ "$mib" -ge 2 ] && export NATRIUM_OUTBOUND_MIB="${NATRIUM_OUTBOUND_MIB:-$((mib / 2))}"
