# shellcheck shell=bash
# Finds or installs what .ci/run needs. A tool that cannot be had fails the run.

tools=${XDG_CACHE_HOME:-$HOME/.cache}/natrium-ci
nats_cli_version=v0.5.1
PATH=$PATH:$tools/bin:$tools/go/bin:$tools/node/bin:$tools/prometheus/usr/bin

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
from_conda_forge() { # folder package
  if ! command -v micromamba >/dev/null; then
    echo "ci: install $2, or micromamba to have it installed" >&2
    return 1
  fi
  micromamba create --quiet --yes --prefix "$tools/$1" --channel conda-forge "$2"
}

# Only unpacked, because installing the package would start a service. promtool may be a package of its own.
unpack_prometheus() (
  mkdir -p "$tools/prometheus"
  cd "$tools/prometheus" || exit
  apt-get update -qq
  for package in prometheus promtool; do
    [ ! -x usr/bin/$package ] || continue
    apt-get download -qq $package
    dpkg --extract "$package"_*.deb .
    rm "$package"_*.deb
  done
)

install_tools() {
  local pair release packages=()
  for pair in mvn:maven python3:python3-venv strace:strace cc:build-essential ip:iproute2 curl:curl unzip:unzip openssl:openssl "${CHROMIUM:-chromium}:chromium"; do
    command -v "${pair%:*}" >/dev/null || packages+=("${pair##*:}")
  done
  if [ ${#packages[@]} -gt 0 ]; then
    echo "ci: installing ${packages[*]}"
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "${packages[@]}" >/dev/null
  fi
  for release in 17 25; do
    jdk_home $release >/dev/null 2>&1 || from_conda_forge "jdk-$release" "openjdk=$release"
    jdk_home $release
  done
  command -v go >/dev/null || from_conda_forge go go-nocgo
  command -v npm >/dev/null || from_conda_forge node 'nodejs>=20'
  { command -v prometheus && command -v promtool; } >/dev/null || unpack_prometheus
  command -v nats >/dev/null || GOBIN=$tools/bin go install "github.com/nats-io/natscli/nats@$nats_cli_version"

  # Without any of these, tests would skip themselves.
  "${CHROMIUM:-chromium}" --version
  node -e 'if (parseInt(process.versions.node) < 20) throw new Error("the tests need Node.js 20 or later")'
  sh distribution/tests/integration/javascript/javascript-client.sh
  if ! unshare --net --mount --pid --fork strace -o /dev/null true; then
    echo "ci: the fault tests need root, with the right to create namespaces and to trace processes" >&2
    return 1
  fi
}
