# shellcheck shell=bash
# Finds or installs what .ci/run needs.

tools=${XDG_CACHE_HOME:-$HOME/.cache}/natrium-ci
jdk_release=25 maven_release=3.10 python_release=$(<.python-version) node_release=26
nack_version=v0.23.0 keycloak_version=26.7.3
PATH=$PATH:$tools/bin:$tools/go/bin:$tools/node/bin:$tools/maven/bin:$tools/python/bin:$tools/prometheus/usr/bin:$tools/nginx/usr/sbin
PATH=$PATH:$tools/seaweedfs/bin:$tools/kubernetes/bin:$tools/schemathesis/bin:$tools/mkdocs/bin:$tools/powershell/bin:$tools/actionlint/bin

# Prints the home of a JDK of the project's release. JAVA_HOME takes precedence.
jdk_home() {
  local home
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* "$tools/jdk-$jdk_release/lib/jvm"; do
    if [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"${jdk_release}[.\"-]" "$home/release"; then
      echo "$home"
      return
    fi
  done
  echo "ci: found no JDK $jdk_release; set JAVA_HOME" >&2
  return 1
}

use_jdk() {
  JAVA_HOME=$(jdk_home)
  export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
}

# For tools of which Debian's stable release has no recent version.
from_conda_forge() { # folder package...
  command -v micromamba >/dev/null || { echo "ci: install ${*:2}, or micromamba to have it installed" >&2 && return 1; }
  micromamba create --quiet --yes --prefix "$tools/$1" --channel conda-forge "${@:2}"
}

# Only unpacked, because installing the package would start a service.
unpack() ( # folder package
  mkdir -p "$tools/$1"
  cd "$tools/$1" || exit
  apt-get update -qq
  apt-get download -qq "$2"
  dpkg --extract "$2"_*.deb .
  rm "$2"_*.deb
)

# Up to Debian 12, promtool is part of the package prometheus.
promtool_package() {
  apt-get update -qq
  if apt-cache show promtool >/dev/null 2>&1; then echo promtool; else echo prometheus; fi
}

from_go() { GOBIN=$tools/bin GOTOOLCHAIN=auto go install "$1"; }
from_debian() { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "$1" >/dev/null; }
from_pypi() { python3 -m venv "$tools/$1" && "$tools/$1/bin/pip" install --quiet --disable-pip-version-check "${@:2}"; }

# Installs the tools that are missing, and passes over any word that names none.
provide() { # tool...
  local tool
  for tool in "$@"; do
    ! command -v "$tool" >/dev/null || continue
    case $tool in
      strace | curl | unzip | openssl | jq | zip | zsh) from_debian "$tool" ;;
      chromium) [ -n "${CHROMIUM:-}" ] || from_debian chromium ;;
      mvn) from_conda_forge maven "maven>=$maven_release" ;;
      python3) from_conda_forge python "python=$python_release" ;;
      cc) from_debian build-essential ;;
      ip) from_debian iproute2 ;;
      rpmbuild) from_debian rpm ;;
      prometheus | prometheus-alertmanager) unpack prometheus "$tool" ;;
      promtool) unpack prometheus "$(promtool_package)" ;;
      nginx) unpack nginx nginx ;;
      jdk) jdk_home >/dev/null 2>&1 || from_conda_forge "jdk-$jdk_release" "openjdk=$jdk_release" ;;
      go) from_conda_forge go go-nocgo ;;
      npm) from_conda_forge node "nodejs>=$node_release" ;;
      pwsh) from_conda_forge powershell powershell ;;
      actionlint) from_conda_forge actionlint actionlint ;;
      weed) from_conda_forge seaweedfs seaweedfs ;;
      schemathesis) from_pypi schemathesis 'schemathesis==4.*' ;;
      mkdocs) from_pypi mkdocs -r distribution/build/site/requirements.txt ;;
      reference) distribution/tests/rig/reference.sh >/dev/null ;;
      nats) from_go github.com/nats-io/natscli/nats@v0.5.1 ;;
      nsc) from_go github.com/nats-io/nsc/v2@v2.16.0 ;;
      nats-surveyor) from_go github.com/nats-io/nats-surveyor@v0.9.11 ;;
      prometheus-nats-exporter) from_go github.com/nats-io/prometheus-nats-exporter@v0.20.2 ;;
      nats-top) from_go github.com/nats-io/nats-top@v0.6.4 ;;
      # These are of no use without the chart, which only the user can supply.
      etcd | helm) [ -z "${NATS_CHART:-}" ] || from_conda_forge kubernetes kubernetes-{server,client,helm} etcd ;;
      jetstream-controller) [ -z "${NATS_CHART:-}" ] || from_go "github.com/nats-io/nack/cmd/jetstream-controller@$nack_version" ;;
      KEYCLOAK_HOME)
        [ ! -d "${KEYCLOAK_HOME:-$tools/keycloak-$keycloak_version}" ] || continue
        (mkdir -p "$tools" && cd "$tools" && mvn -B -q dependency:copy "-Dartifact=org.keycloak:keycloak-quarkus-dist:$keycloak_version:tar.gz" -DoutputDirectory=.)
        tar -C "$tools" -xf "$tools/keycloak-quarkus-dist-$keycloak_version.tar.gz"
        ;;
    esac
  done
}

# Maven and Go check their own versions against pom.xml and go.mod.
require_release() { # name least present
  printf '%s\n' "$2" "$3" | sort --check=quiet --version-sort || { echo "ci: the checks need $1 $2 or later, not $3" >&2 && return 1; }
}

# A commit's checks need all of these. Without some, tests would skip themselves.
provide_all() {
  provide mvn python3 strace cc ip curl unzip openssl chromium jdk go npm promtool nats reference
  "${CHROMIUM:-chromium}" --version
  require_release Node.js "$node_release" "$(node -p process.versions.node)"
  require_release Python "$python_release" "$(python3 -c 'import platform; print(platform.python_version())')"
  sh distribution/tests/integration/javascript/javascript-client.sh
  unshare --net --mount --pid --fork strace -o /dev/null true ||
    { echo "ci: the fault tests need root, with the right to create namespaces and to trace processes" >&2 && return 1; }
}

# Asks for each tool at most once in a run. A failure leaves its output in CI_LOGS.
try_to_provide() { # tool...
  local tool crds
  for tool in "$@"; do
    [ -f "$CI_LOGS/$tool.missing" ] || ! bash -euo pipefail -c 'source .ci/tools.sh; provide "$0"' "$tool" >"$CI_LOGS/$tool.missing" 2>&1 || rm "$CI_LOGS/$tool.missing"
  done
  [ ! -d "$tools/keycloak-$keycloak_version" ] || export KEYCLOAK_HOME=${KEYCLOAK_HOME:-$tools/keycloak-$keycloak_version}
  crds=$(go env GOMODCACHE)/github.com/nats-io/nack@$nack_version/deploy/crds.yml
  [ ! -f "$crds" ] || export NACK_CRDS=${NACK_CRDS:-$crds}
}

# Ends a step or job as "not tried" unless the tools can be had.
need() { # tool...
  local tool
  for tool in "$@"; do
    try_to_provide "$tool"
    [ ! -f "$CI_LOGS/$tool.missing" ] || { echo "not tried $tool: it could not be installed: $(tail -1 "$CI_LOGS/$tool.missing")" && exit 0; }
  done
}
