# shellcheck shell=bash
# The steps of ".ci/run --release", and the record of those that have passed.

records=${CI_RECORDS:-${XDG_CACHE_HOME:-$HOME/.cache}/natrium-release}

# Prints "SLICE MODULE CLASS" for each test class that the profile "long" adds or extends.
# A slice is a module, or one class where a class takes many minutes.
long_tests() {
  local file module class
  git grep -lE '@Tag\("long"\)|"natrium\.[a-z]+\.(seconds|rounds)"|StressTime' -- '*/src/test/*Test.java' | while read -r file; do
    module=${file%/src/test/*} class=$(basename "$file" .java)
    case $module in
      plugins/jetstream | distribution/tests/integration) echo "$class $module $class" ;;
      *) echo "$module $module $class" ;;
    esac
  done
}

release_steps() {
  local tests=distribution/tests
  printf '%s\n' tools lint verify:{17,25} other-jdk
  sed 's/^/cases:/' $tests/cases/ci.txt
  printf '%s\n' cases:http_{clients,large_object,schema}
  printf '%s\n' churn:{ci,topology,crash,qos,order,replicas,http} differential migration compatibility:all startup
  $tests/scripts/fault-slice.sh --list | sed 's/^/faults:/'
  basename -a plugins/monitoring/src/test/browser/{*.test,tasks}.mjs | sed 's/^/dashboard:/'
  basename -s .txt $tests/conformance/*.txt | sed 's/^/conformance:/'
  long_tests | sed 's/ .*//; s/^/long:/' | sort -u
  basename -s .patch $tests/planted/*.patch | sed 's/^/planted:/'
  echo soak
}

# Covers the working tree, whether or not it is committed.
fingerprint() ( # pathspec...
  index=$(mktemp)
  trap 'rm -f "$index"' EXIT
  cp -p "$(git rev-parse --git-path index)" "$index"
  export GIT_INDEX_FILE=$index
  git add --all && git ls-files --stage -- "$@" | sha256sum | cut -c1-16
)

read_sources() {
  all_sources=$(fingerprint .)
  code_sources=$(fingerprint . ':!*.md' ':!distribution/docs/images')
}

# The manual gets the results of a release, so a change to it repeats only the steps that read it.
record_of() { # step
  local sources=$code_sources
  case ${1%%:*} in verify | other-jdk | cases) sources=$all_sources ;; esac
  echo "$records/$sources/${1//\//-}"
}

# A resumed run may find a server that was built from other sources.
build_if_stale() { # installation
  local stamp=$1.release
  [ "$(cat "$stamp" 2>/dev/null)" != "$code_sources $(jars_checksum "$1")" ] || return 0
  within 15 mvn -B -q clean package -DskipTests
  within 8 "$1/bin/natrium" cache
  echo "$code_sources $(jars_checksum "$1")" >"$stamp"
}

jars_checksum() { cat "$1"/{lib,plugins,optional-plugins}/*.jar 2>/dev/null | cksum; }

run_long_slice() { # slice
  local module classes phase=test
  module=$(long_tests | awk -v slice="$1" '$1 == slice { print $2 }' | sort -u)
  classes=$(long_tests | awk -v slice="$1" '$1 == slice { print $3 }' | paste -sd,)
  [ "$module" != distribution/tests/integration ] || phase=package
  within 90 mvn -B -ntp $phase -Plong -pl "$module" -am -Dtest="$classes" -Dsurefire.failIfNoSpecifiedTests=false -Denforcer.skip
}
