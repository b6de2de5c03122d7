# shellcheck shell=bash
# Finds or installs what .ci/run needs. A tool that cannot be had fails the run.

tools=${XDG_CACHE_HOME:-$HOME/.cache}/natrium-ci
nats_cli_version=v0.5.1 nsc_version=v2.15.0 nack_version=v0.23.0 keycloak_version=26.7.3
PATH=$PATH:$tools/bin:$tools/go/bin:$tools/node/bin:$tools/prometheus/usr/bin:$tools/nginx/usr/sbin
PATH=$PATH:$tools/seaweedfs/bin:$tools/kubernetes/bin:$tools/schemathesis/bin

# Prints the home of a JDK, given its feature release. JAVA_HOME_17 and JAVA_HOME_25 take precedence.
jdk_home() {
  local named=JAVA_HOME_$1 home
  for home in "${!named:-}" "${JAVA_HOME:-}" /usr/lib/jvm/* "$tools/jdk-$1/lib/jvm"; do
    if [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"$1[.\"-]" "$home/release"; then
      echo "$home"
      return
    fi
  done
  echo "ci: found no JDK $1; the step \"tools\" installs it, or set $named" >&2
  return 1
}

use_jdk() {
  JAVA_HOME=$(jdk_home "$1")
  export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
}

# For tools of which Debian's stable release has no recent version.
from_conda_forge() { # folder package...
  if ! command -v micromamba >/dev/null; then
    echo "ci: install ${*:2}, or micromamba to have it installed" >&2
    return 1
  fi
  micromamba create --quiet --yes --prefix "$tools/$1" --channel conda-forge "${@:2}"
}

# Only unpacked, because installing the packages would start a service. A program may have come with an earlier package.
unpack() ( # package...
  mkdir -p "$tools/$1"
  cd "$tools/$1" || exit
  for package in "$@"; do
    ! command -v "$package" >/dev/null || continue
    apt-get update -qq
    apt-get download -qq "$package"
    dpkg --extract "$package"_*.deb .
    rm "$package"_*.deb
  done
)

from_go() { # program package
  command -v "$1" >/dev/null || GOBIN=$tools/bin GOTOOLCHAIN=auto go install "$2"
}

from_debian() { # program:package...
  local pair packages=()
  for pair in "$@"; do
    command -v "${pair%:*}" >/dev/null || packages+=("${pair##*:}")
  done
  if [ ${#packages[@]} -gt 0 ]; then
    echo "ci: installing ${packages[*]}"
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "${packages[@]}" >/dev/null
  fi
}

install_tools() {
  local release
  from_debian mvn:maven python3:python3-venv strace:strace cc:build-essential ip:iproute2 curl:curl unzip:unzip openssl:openssl "${CHROMIUM:-chromium}:chromium"
  for release in 17 25; do
    jdk_home $release >/dev/null 2>&1 || from_conda_forge "jdk-$release" "openjdk=$release"
    jdk_home $release
  done
  command -v go >/dev/null || from_conda_forge go go-nocgo
  command -v npm >/dev/null || from_conda_forge node 'nodejs>=20'
  unpack prometheus promtool prometheus-alertmanager
  unpack nginx
  from_go nats "github.com/nats-io/natscli/nats@$nats_cli_version"

  # Without any of these, tests would skip themselves.
  "${CHROMIUM:-chromium}" --version
  node -e 'if (parseInt(process.versions.node) < 20) throw new Error("the tests need Node.js 20 or later")'
  sh distribution/tests/integration/javascript/javascript-client.sh
  if ! unshare --net --mount --pid --fork strace -o /dev/null true; then
    echo "ci: the fault tests need root, with the right to create namespaces and to trace processes" >&2
    return 1
  fi
}

# The large tools of the cases that only a campaign runs.
install_case_tools() {
  command -v weed >/dev/null || from_conda_forge seaweedfs seaweedfs
  if ! command -v schemathesis >/dev/null; then
    python3 -m venv "$tools/schemathesis"
    "$tools/schemathesis/bin/pip" install --quiet --disable-pip-version-check 'schemathesis==4.*'
  fi
  if [ ! -d "$tools/keycloak-$keycloak_version" ]; then
    (cd "$tools" && mvn -B -q dependency:copy "-Dartifact=org.keycloak:keycloak-quarkus-dist:$keycloak_version:tar.gz" -DoutputDirectory=.)
    tar -C "$tools" -xf "$tools/keycloak-quarkus-dist-$keycloak_version.tar.gz"
  fi
  from_debian wrk:wrk
  from_go nsc "github.com/nats-io/nsc/v2@$nsc_version"
  from_go nats-surveyor github.com/nats-io/nats-surveyor@v0.9.11
  from_go prometheus-nats-exporter github.com/nats-io/prometheus-nats-exporter@v0.20.2
  from_go nats-top github.com/nats-io/nats-top@v0.6.4
}

install_kubernetes_tools() {
  command -v kube-apiserver >/dev/null || from_conda_forge kubernetes kubernetes-{server,client,helm} etcd
  from_go jetstream-controller "github.com/nats-io/nack/cmd/jetstream-controller@$nack_version"
}

use_case_tools() {
  export KEYCLOAK_HOME=${KEYCLOAK_HOME:-$tools/keycloak-$keycloak_version}
  export NACK_CRDS=${NACK_CRDS:-$(go env GOMODCACHE)/github.com/nats-io/nack@$nack_version/deploy/crds.yml}
}
