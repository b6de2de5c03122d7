# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Adds a garbage collector and its options to tuning, unless the user has chosen one.
# docs/internals/jvm.md has the reasons.

# Sets mib to the max heap. Fails if that is unknown.
read_heap() {
  to_mib "${given_heap:-${heap#-Xmx}}"
  if [ "$mib" -eq 0 ]; then
    percent=25 mib=$((${limit:-0} / 1048576))
    if [ -z "$limit" ]; then
      [ -r /proc/meminfo ] || return 1
      read -r _ mib _ </proc/meminfo
      mib=$((mib / 1024))
    fi
    case $given in *MaxRAM=*) word=${given##*MaxRAM=} && to_mib "${word%% *}" ;; esac
    case $given in *MaxRAMPercentage=[1-9]*) percent=${given##*MaxRAMPercentage=} ;; esac
    mib=$((mib * ${percent%%[!0-9]*} / 100))
  fi
}

# Whether the max heap is so large that a full collection could stop the server for long.
has_large_heap() {
  ! read_heap || [ "$mib" -ge 400 ]
}

# Lowers cores to the CPU quota of the cgroup in directory $1.
within_quota() {
  quota='' period=''
  if [ -r "$1/cpu.max" ]; then
    read -r quota period <"$1/cpu.max"
  elif [ -r "$1/cpu.cfs_quota_us" ] && [ -r "$1/cpu.cfs_period_us" ]; then
    read -r quota <"$1/cpu.cfs_quota_us"
    read -r period <"$1/cpu.cfs_period_us"
  fi
  case $quota:$period in *[!0-9:]* | :* | *: | 0* | *:0*) return ;; esac # "max" or -1
  quota=$(((quota + period - 1) / period))
  [ "$quota" -ge "$cores" ] || cores=$quota
}

# Sets cores to the number of processors that the JVM will count.
read_cores() {
  case $given in
    *ActiveProcessorCount=[1-9]*) cores=${given##*ActiveProcessorCount=} && cores=${cores%% *} ;;
    *) cores='' ;;
  esac
  case $cores in [1-9] | [1-9][0-9] | [1-9][0-9][0-9]) return ;; esac
  cores=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null)
  case $cores in '' | 0* | *[!0-9]*) cores=1 ;; esac
  within_quota "$cgroups"
  within_quota "$cgroups/cpu"
  [ -r /proc/self/cgroup ] || return
  while IFS=: read -r _ controllers path; do
    case ,$controllers, in
      ,,) while [ -n "$path" ]; do within_quota "$cgroups$path"; path=${path%/*}; done ;;
      *,cpu,*) within_quota "$cgroups/cpu$path" ;;
    esac
  done </proc/self/cgroup
}

# Whether the JVM may take its heap from a limit of an enclosing cgroup, such as a slice of systemd.
has_outer_limit() {
  [ -z "$limit$given_heap$heap" ] && [ -r /proc/self/cgroup ] || return
  while IFS=: read -r _ controllers path; do
    while [ -z "$controllers" ] && [ -n "$path" ]; do
      [ -r "$cgroups$path/memory.max" ] && read -r bytes <"$cgroups$path/memory.max" && [ "$bytes" != max ] && return
      path=${path%/*}
    done
  done </proc/self/cgroup
  return 1
}

# Each collection stops all threads, and more cores fill the young generation sooner. So it has 4 MiB
# for each core, within 1/32 of the heap, and from 16 to 128 MiB. A multiple of 4 fits G1's regions.
scale_young() {
  read_heap && [ "$mib" -ge 640 ] && ! has_outer_limit || return
  read_cores
  young=$((mib / 128 < cores ? mib / 128 : cores))
  young=$((young < 4 ? 16 : young > 32 ? 128 : young * 4))
}

use_g1() {
  prefer -XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent -XX:MaxGCPauseMillis=10 -XX:G1HeapRegionSize=2m -XX:MaxTenuringThreshold=1
  # The rest relies on a small young generation, and on a launcher that can start the marking.
  for word in NewSize DisableExplicitGC ExplicitGCInvokesConcurrent Dnatrium.heap.keeper; do
    is_decided $word && return
  done
  # The heap follows the live data, not the time spent collecting.
  prefer -Xms$((young + 24))m -XX:MinHeapFreeRatio=5 -XX:MaxHeapFreeRatio=20
  # Later JDKs also shrink the heap towards this ratio, until collections take half of the time.
  [ "$best_major" -ge 26 ] || prefer -XX:GCTimeRatio=1
  prefer -XX:-G1UseAdaptiveIHOP -Dnatrium.heap.keeper=concurrent -Dnatrium.heap.young=$young
  if [ "$best_major" -ge 27 ]; then prefer -XX:G1IHOP=100; else prefer -XX:InitiatingHeapOccupancyPercent=100; fi
  # Old garbage goes as fast as the pauses allow, which G1 works out only if the young size may vary.
  tuning="$tuning -XX:+UnlockExperimentalVMOptions"
  prefer -XX:NewSize=$((young - 2))m -XX:G1OldCSetRegionThresholdPercent=60 -XX:G1MixedGCCountTarget=16
  # By default, up to a fifth of a large state stays as garbage between its objects.
  prefer -XX:G1HeapWastePercent=1 -XX:G1MixedGCLiveThresholdPercent=93
}

use_serial() {
  # The heap begins small, grows as it is needed and shrinks at a collection.
  prefer -XX:+UseSerialGC -XX:InitialRAMPercentage=0.1 -XX:-ShrinkHeapInSteps -Dnatrium.heap.keeper=true
  prefer -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=20
  to_mib "$given_heap"
  if [ "$mib" -eq 0 ] || [ "$mib" -ge 100 ]; then prefer -XX:NewSize=${young}m; fi
}

if ! is_decided collector; then
  # A small young generation keeps pauses short: they are spent on what survives, such as a large
  # configuration that is read again. Messages are not on the heap, except those of a migration.
  young=16
  [ "$role" = command ] || scale_young
  [ "${1-}" = migrate ] && [ -z "$given_heap$given_initial" ] && young=64
  prefer -XX:MaxNewSize=${young}m
  if [ "$role" = jetstream ] && ! is_decided UseSerialGC && ! is_decided UseG1GC && has_large_heap; then
    use_g1
  else
    use_serial
  fi
fi
