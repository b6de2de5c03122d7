#!/bin/bash
# Runs one trial of the packages in distribution/server/packages/target, and makes them first if they are not there.
#   packages.sh single-file|start-ratio|service|statefulset|testcontainers|quarkus|micronaut
set -euo pipefail
trial=${1:?usage: packages.sh TRIAL}
root=$(cd "$(dirname "$0")/.." && pwd)
cd "$root/distribution/server/packages"
if [ ! -f target/SHA256SUMS ]; then
  mvn -B -q -f "$root" package -Prelease -Dmaven.test.skip -pl distribution/full,distribution/edge -am
  NATRIUM_JDK=$JAVA_HOME ./make-packages.sh
fi
installation=$(echo "$root"/distribution/full/target/natrium-*/)
file=$(echo target/natrium-[0-9]*-linux-a??64)
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT

needs() { # what command...
  "${@:2}" >/dev/null 2>&1 && return
  echo "not tried $trial: needs $1"
  exit
}

build_image() { # engine
  needs "a working $1" "$1" info
  "$1" build -t natrium ${CI_BASE_IMAGE:+--build-arg "BASE=$CI_BASE_IMAGE"} -f Containerfile .
}

case $trial in
  single-file) trials/single-file.sh "$file" "$root/distribution/authoring/examples/time-service/target/time-service-1.0.0.jar" ;;
  start-ratio)
    export NATRIUM_CACHE_DIR=$work
    "$file" cache
    "$installation/bin/natrium" cache
    trials/start_ratio.py "$file" "$installation/bin/nats-server"
    ;;
  service)
    needs systemd-nspawn command -v systemd-nspawn
    needs CI_DEBIAN_ROOT test -d "${CI_DEBIAN_ROOT:-}"
    trials/service.sh "$CI_DEBIAN_ROOT" "$(command -v nats)"
    ;;
  statefulset)
    needs NATS_CHART test -e "${NATS_CHART:-}"
    needs Helm command -v helm
    needs PyYAML python3 -c 'import yaml'
    build_image podman
    helm template nats "$NATS_CHART" --values "$installation/conf/helm-values.yaml" | trials/statefulset.py
    ;;
  testcontainers)
    build_image docker
    mvn -B -ntp -f "$root" verify -pl :spring-orders -am -Dtest=NONE -Dsurefire.failIfNoSpecifiedTests=false \
      -Dit.test=ContainerIT -Dfailsafe.failIfNoSpecifiedTests=false
    ;;
  quarkus | micronaut)
    build_image docker
    mvn -B -ntp test -f "trials/$trial"
    ;;
  *) echo "packages: there is no trial $trial" >&2 && exit 2 ;;
esac
