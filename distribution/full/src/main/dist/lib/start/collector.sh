# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Adds a garbage collector and its options to tuning, unless the user has chosen one.
# docs/internals/jvm.md has the reasons.

# Whether the max heap is so large that a full collection could stop the server for long.
has_large_heap() {
  to_mib "${given_heap:-${heap#-Xmx}}"
  if [ "$mib" -eq 0 ]; then
    percent=25 mib=$((${limit:-0} / 1048576))
    if [ -z "$limit" ]; then
      [ -r /proc/meminfo ] || return 0
      read -r _ mib _ </proc/meminfo
      mib=$((mib / 1024))
    fi
    case $given in *MaxRAM=*) word=${given##*MaxRAM=} && to_mib "${word%% *}" ;; esac
    case $given in *MaxRAMPercentage=[1-9]*) percent=${given##*MaxRAMPercentage=} ;; esac
    mib=$((mib * ${percent%%[!0-9]*} / 100))
  fi
  [ "$mib" -ge 400 ]
}

use_g1() {
  prefer -XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent -XX:MaxGCPauseMillis=10 -XX:G1HeapRegionSize=2m -XX:MaxTenuringThreshold=1
  # The rest relies on a small young generation, and on a launcher that can start the marking.
  for word in NewSize DisableExplicitGC ExplicitGCInvokesConcurrent Dnatrium.heap.keeper; do
    is_decided $word && return
  done
  # The heap follows the live data, not the time spent collecting.
  prefer -Xms40m -XX:MinHeapFreeRatio=5 -XX:MaxHeapFreeRatio=20
  # Later JDKs also shrink the heap towards this ratio, until collections take half of the time.
  [ "$best_major" -ge 26 ] || prefer -XX:GCTimeRatio=1
  prefer -XX:-G1UseAdaptiveIHOP -Dnatrium.heap.keeper=concurrent
  if [ "$best_major" -ge 27 ]; then prefer -XX:G1IHOP=100; else prefer -XX:InitiatingHeapOccupancyPercent=100; fi
  # Old garbage goes as fast as the pauses allow, which G1 works out only if the young size may vary.
  tuning="$tuning -XX:+UnlockExperimentalVMOptions"
  prefer -XX:NewSize=14m -XX:G1OldCSetRegionThresholdPercent=60 -XX:G1MixedGCCountTarget=16
  # By default, up to a fifth of a large state stays as garbage between its objects.
  prefer -XX:G1HeapWastePercent=1 -XX:G1MixedGCLiveThresholdPercent=93
}

use_serial() {
  # The heap begins small, grows as it is needed and shrinks at a collection.
  prefer -XX:+UseSerialGC -XX:InitialRAMPercentage=0.1 -XX:-ShrinkHeapInSteps -Dnatrium.heap.keeper=true
  if [ "$best_major" -ge 25 ]; then
    prefer -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=20
  else
    # These JDKs collect everything whenever the heap grows, so it grows in large steps.
    prefer -XX:MinHeapFreeRatio=60 -XX:MaxHeapFreeRatio=70 -XX:MinHeapDeltaBytes=32m
  fi
  to_mib "$given_heap"
  if [ "$mib" -eq 0 ] || [ "$mib" -ge 100 ]; then prefer -XX:NewSize=$young; fi
}

if ! is_decided collector; then
  # A small young generation keeps pauses short: they are spent on what survives, such as a large
  # configuration that is read again. Messages are not on the heap, except those of a migration.
  young=16m
  [ "${1-}" = migrate ] && [ -z "$given_heap$given_initial" ] && young=64m
  prefer -XX:MaxNewSize=$young
  if [ "$role" = jetstream ] && ! is_decided UseSerialGC && ! is_decided UseG1GC && has_large_heap; then
    use_g1
  else
    use_serial
  fi
fi
