# shellcheck shell=bash
# The steps of the release gate and of the campaigns, and the record of those that have passed.

records=${CI_RECORDS:-${XDG_CACHE_HOME:-$HOME/.cache}/natrium-release}
ledger=.ci/campaigns.txt
campaigns=(cases large-cases links upgrades dashboard faults fault-table churn-{single,cluster,supercluster,clients} differential migration new-seeds
  planted long-simulations long-integration long-modules packages containers speed soak)
fault_rows=(crash planned-stops kill-sole kill-all pause partition bad-network stuck-client plugins)
case_shares=7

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

# The rows of churn's fault table that fault_rows lacks.
other_fault_rows() {
  sed -n '/^var faultTable/,/^}/s/^\t"\([^"]*\)":.*/\1/p' distribution/tests/churn/faults_rows.go | grep -vxFf <(printf '%s\n' "${fault_rows[@]}")
}

gate_steps() {
  printf '%s\n' tools campaigns quick compatibility faults:{crash,partition} damage dashboard:tasks.mjs startup soak:short
  basename -s .txt distribution/tests/conformance/*.txt | sed 's/^/conformance:/'
}

campaign_steps() { # campaign
  echo tools
  case $1 in
    cases) seq -f cases:%g $case_shares ;;
    large-cases) echo case-tools && seq -f large-cases:%g $case_shares ;;
    links) printf '%s\n' links:{clusters,gateways,leaves} three-servers ;;
    upgrades) echo compatibility:all ;;
    dashboard) basename -a plugins/monitoring/src/test/browser/*.test.mjs | sed 's/^/dashboard:/' ;;
    faults) printf '%s\n' "${fault_rows[@]/#/faults:}" churn:{topology,crash,qos,order,replicas,http} ;;
    fault-table) other_fault_rows | sed 's/^/faults:/' ;;
    churn-single | churn-cluster | churn-supercluster) echo "${1/-/:}" ;;
    churn-clients) printf '%s\n' churn:{logins,fleet,reloads} ;;
    differential) echo differential:all ;;
    migration) printf '%s\n' migration:{flows,faults} ;;
    new-seeds) printf '%s\n' {churn,differential}:new ;;
    packages) printf '%s\n' trial:{single-file,start-ratio} archetype site ;;
    containers) printf '%s\n' kubernetes-tools kubernetes trial:{service,statefulset,testcontainers,quarkus,micronaut} ;;
    speed) printf '%s\n' ratios:{0.1.0,"$(tail -1 distribution/tests/compatibility/releases.txt | cut -d' ' -f1)"} migration:speed ;;
    planted) basename -s .patch distribution/tests/planted/*.patch | sed 's/^/planted:/' ;;
    long-simulations) long_tests | awk '$2 == "plugins/jetstream" { print "long:" $1 }' ;;
    long-integration) long_tests | awk '$2 == "distribution/tests/integration" { print "long:" $1 }' ;;
    long-modules) long_tests | awk '$1 == $2 { print "long:" $1 }' | sort -u ;;
    soak) echo soak:long ;;
    *) echo "ci: the campaigns are: ${campaigns[*]}" >&2 && return 2 ;;
  esac
}

record_campaign() { # campaign
  if [ -n "$(git status --porcelain -- . ":!$ledger")" ]; then
    echo "ci: the sources are not committed. Commit them and repeat the command, which then only records the pass"
    return
  fi
  sed -i "/^$1 /d" $ledger
  echo "$1 $(git rev-parse --short=12 HEAD)" >>$ledger
  echo "ci: the pass is in $ledger; commit that file"
}

# Fails unless each campaign has passed on a commit of this branch that the former release lacks.
check_campaigns() {
  local version former since name commit status=0
  read -r version former < <(tail -1 distribution/tests/compatibility/releases.txt)
  since=$(git rev-list "$former..HEAD")
  for name in "${campaigns[@]}"; do
    commit=$(sed -n "s/^$name //p" $ledger)
    if [ -n "$commit" ] && grep -q "^$commit" <<<"$since"; then
      echo "ok     $name last passed on $commit, $(git rev-list --count "$commit..HEAD") commits ago"
    else
      echo "FAILED $name has not passed on this branch since $version${commit:+; it last passed on $commit}"
      status=1
    fi
  done
  return $status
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
  all_sources=$(fingerprint . ":!$ledger")
  code_sources=$(fingerprint . ":!$ledger" ':!*.md' ':!distribution/docs/images')
}

# The manual gets the results of a release, so a change to it repeats only the steps that read it.
record_of() { # step
  local sources=$code_sources
  case ${1%%:*} in quick | site | archetype | *cases) sources=$all_sources ;; esac
  echo "$records/$sources/${1//\//-}"
}

has_passed() { # step
  [[ $1 != *tools && $1 != campaigns && -f $(record_of "$1").passed ]]
}

# A resumed run may find a server that was built from other sources.
build_if_stale() { # installation
  local stamp=$1.release
  [ "$(cat "$stamp" 2>/dev/null)" != "$code_sources $(jars_checksum "$1")" ] || return 0
  within 15 mvn -B -q clean package -DskipTests
  within 8 "$1/bin/natrium" cache
  echo "$code_sources $(jars_checksum "$1")" >"$stamp"
}

package_if_stale() {
  local out=distribution/server/packages/target
  [ "$(cat $out/sources 2>/dev/null)" != "$code_sources" ] || return 0
  rm -rf $out
  from_debian jq:jq rpmbuild:rpm zip:zip
  within 20 mvn -B -q package -Prelease -Dmaven.test.skip -pl distribution/full,distribution/edge -am
  NATRIUM_JDK=$JAVA_HOME within 20 distribution/server/packages/make-packages.sh
  echo "$code_sources" >$out/sources
}

jars_checksum() { cat "$1"/{lib,plugins,optional-plugins}/*.jar 2>/dev/null | cksum; }

run_long_slice() { # slice
  local module classes phase=test
  module=$(long_tests | awk -v slice="$1" '$1 == slice { print $2 }' | sort -u)
  classes=$(long_tests | awk -v slice="$1" '$1 == slice { print $3 }' | paste -sd,)
  [ "$module" != distribution/tests/integration ] || phase=package
  within 80 mvn -B -ntp $phase -Plong -pl "$module" -am -Dtest="$classes" -Dsurefire.failIfNoSpecifiedTests=false -Denforcer.skip
}
