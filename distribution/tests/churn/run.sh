#!/bin/bash
# Builds churn outside the source tree, and runs it against a copy of an installation. See README.md.
set -euo pipefail

usage() {
  echo "usage: $0 INSTALLATION/bin/nats-server ci|one [flags of churn]" >&2
  exit 2
}

if [ $# -lt 2 ] || [ ! -f "$1" ] || [ ! -x "$1" ]; then
  usage
fi
server=$1 mode=$2 flags=("${@:3}")

case $mode in
  ci)
    quick="-ops -migrate-delete,-migrate-restore,-migrate-plugin" # each of these starts three JVMs
    declared="-declared-differs,-declared-delete,-declared-plugin,-declared-restore"
    runs=(
      "-servers 1 -seeds 2 -sample 8 -shards 3 $quick,-bad-block"
      "-servers 3 -seed 8 -sample 6 -turns 10 $quick,-old-disk,$declared" # 8 is the first seed with the archive
      "-logins oidc -servers 1 -ops -crash,-reload -turns 5"
      "-logins pf4j -servers 1 -ops -crash,-reload -turns 5"
      "-fleet 60 -servers 3 -ops -restart,-stepdown -turns 2"
      "-workload commands -servers 1 -ops -crash,-move,-stepdown"
      "-workload commands -servers 3 -ops purge,limit,subjects,restore,source,full-reports,stepdown,move"
      "-workload reloads -servers 1 -ops jetstream,rollback-late,others"
      "-workload trail -servers 1 -ops plugin-audit,crash"
    )
    ;;
  one) runs=("") ;;
  *) usage ;;
esac

if [[ " ${flags[*]} " == *-workload[\ =]"order "* ]]; then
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
