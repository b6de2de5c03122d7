#!/bin/bash
# Builds churn outside the source tree, and runs a campaign against a copy of an installation. See README.md.
set -euo pipefail

usage() {
  echo "usage: $0 INSTALLATION/bin/nats-server ci|topology|single|cluster|supercluster|logins|fleet|faults|crash|replicas|order|qos|http|reloads|all|new|one [flags of churn]" >&2
  exit 2
}

if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ]; then
  usage
fi
server=$1 campaign=$2 flags=("${@:3}")

clocks=clock-step,freeze,crash,consumer-pause,mqtt-session,message-erase
single=(
  "-servers 1 -alone -turns 10"
  "-servers 1 -seed 1 -seeds 10 -sample 8"
  "-servers 1 -seed 11 -seeds 10 -sample 8 -shards 3"
  "-servers 1 -seeds 10 -sample 8 -turns 30 -ops $clocks"
  "-servers 1 -queues -seeds 5 -sample 6"
  "-servers 1 -shards 8 -upload -streams FILE,ARCHIVE -seeds 10 -turns 6 -operators 2"
)
cluster=(
  "-servers 3 -seed 1 -seeds 10 -sample 6 -turns 10"
  "-servers 3 -seed 11 -seeds 6 -sample 6 -turns 10 -shards 3"
  "-servers 3 -seed 17 -seeds 4 -sample 6 -turns 10 -replicas 1"
  "-servers 3 -seeds 10 -sample 6 -turns 30 -ops $clocks,stepdown"
  "-servers 3 -replicas 1 -seeds 4 -sample 6 -ops balance,delete,restore,purge"
  "-servers 3 -queues -seeds 5 -sample 4 -turns 10"
  "-servers 3 -alone -sample 4 -turns 4"
  "-servers 3 -shards 8 -upload -streams FILE -seeds 4 -turns 4 -operators 1"
)
supercluster=("-servers 5 -seeds 20 -sample 3 -turns 4")
logins=(
  "-logins oidc -servers 1 -seeds 2 -turns 50"
  "-logins oidc -servers 3 -seeds 2 -turns 50"
  "-logins pf4j -servers 3 -turns 30"
  "-logins operator -servers 1 -seeds 2 -turns 50"
  "-logins operator -servers 3 -seeds 2 -turns 50"
)
fleet=("-fleet 200 -servers 3 -seeds 10 -turns 5")

case $campaign in
  ci)
    quick="-ops -migrate-delete,-migrate-restore,-migrate-plugin" # each of these starts three JVMs
    declared="declared-differs,declared-delete,declared-plugin,declared-restore"
    runs=(
      "-servers 1 -seeds 8 -sample 8 -shards 3 $quick,-bad-block"
      "-servers 1 -ops bad-block -sample 6 -turns 1 -operators 1"
      "-servers 3 -seed 4 -seeds 5 -sample 6 -turns 10 $quick,-old-disk,-${declared//,/,-}" # 8 is the first seed with the archive
      "-servers 3 -ops $declared -sample 3 -turns 30 -operators 1"
      "-servers 1 -ops migrate-restore -streams FILE -turns 1 -operators 1"
      "-servers 1 -alone -ops sliced-delete,sliced-plugin,sliced-crash -streams FILE -turns 1 -operators 1"
      "-servers 1 -queues -sample 3 -turns 6"
      "-logins oidc -servers 1 -ops -crash,-reload -turns 5"
      "-logins pf4j -servers 1 -ops -crash,-reload -turns 5"
      "-logins operator -servers 3 -ops -crash -turns 5" # "missed" restarts a server too
      "-fleet 60 -servers 3 -ops -restart,-stepdown -turns 3"
      "-workload http -ops -crash"
      "-workload reloads -servers 1 -ops jetstream,rollback-late,others"
      "-workload reloads -ops jetstream,jetstream-all"
    )
    ;;
  topology)
    runs=("-servers 5 -alone -ops move-cluster,gateway-cut,server-return -streams QUEUE -turns 1 -operators 1")
    ;;
  faults | replicas) runs=("-workload $campaign") ;;
  crash) runs=("-workload crash -ops -clock-back -turns 24" "-workload crash -ops kill,clock-back -turns 8") ;;
  order) runs=("-workload order -turns 5" "-workload order -order-by none -ops kill-leader") ;;
  qos) runs=("-workload qos -turns 10" "-workload qos -servers 3 -turns 6") ;;
  http) runs=("-workload http -seeds 3 -turns 27" "-workload http -servers 1 -ops -stepdown -turns 24") ;;
  reloads)
    runs=(
      "-workload reloads -servers 1 -ops jetstream -turns 50 -small-streams 100"
      "-workload reloads -ops jetstream,jetstream-all -turns 50"
      "-workload reloads -servers "{1,3}" -ops -jetstream,-jetstream-all -turns 6"
    )
    ;;
  one) runs=("") ;;
  single) runs=("${single[@]}") ;;
  cluster) runs=("${cluster[@]}") ;;
  supercluster) runs=("${supercluster[@]}") ;;
  logins) runs=("${logins[@]}") ;;
  fleet) runs=("${fleet[@]}") ;;
  all) runs=("${single[@]}" "${cluster[@]}" "${supercluster[@]}" "${logins[@]}" "${fleet[@]}") ;;
  new)
    seed=$(date +%s)
    runs=(
      "-servers 1 -seed $seed -seeds 20 -sample 8 -shards $((1 + seed % 3))"
      "-servers 3 -seed $seed -seeds 10 -sample 6 -shards $((1 + seed % 3))"
      "-servers 3 -seed $seed -seeds 4 -sample 6 -replicas 1"
      "-servers 5 -seed $seed -seeds 10 -sample 3 -turns 4"
      "-logins oidc -servers 3 -seed $seed -turns 50"
      "-logins operator -servers 3 -seed $seed -turns 50"
      "-fleet 200 -servers 3 -seed $seed -seeds 4 -turns 5"
    )
    ;;
  *) usage ;;
esac

if [[ " ${runs[*]} ${flags[*]} " == *-workload[\ =]"order "* ]]; then
  clients=${XDG_CACHE_HOME:-$HOME/.cache}/natrium-order
  jnats=$(sed -n 's,.*<jnats.version>\(.*\)</jnats.version>.*,\1,p' "$(dirname "$0")/../../../pom.xml")
  export CLASSPATH=$clients/jnats-$jnats.jar PYTHONPATH=$clients/python
  mkdir -p "$clients"
  [ -f "$CLASSPATH" ] || (cd "$clients" && mvn -q dependency:copy -Dartifact="io.nats:jnats:$jnats" -DoutputDirectory="$clients")
  [ -d "$PYTHONPATH/nats" ] || python3 -m pip install --quiet --disable-pip-version-check --target "$PYTHONPATH" nats-py==2.17.0
fi

build=$(mktemp -d)
trap 'rm -rf "$build"' EXIT
go -C "$(dirname "$0")" build -buildvcs=false -o "$build/churn" .

status=0
for run in "${runs[@]}"; do
  read -ra arguments <<<"$run"
  echo "churn $run ${flags[*]}"
  "$build/churn" "${arguments[@]}" "${flags[@]}" "$server" || status=1
done
exit $status
