# shellcheck shell=bash
# The steps of a commit and of a release. The first of each list always runs.
# shellcheck source=tools.sh
source .ci/tools.sh

tests=$PWD/distribution/tests
version=$(sed -n 's,^  <version>\(.*\)</version>,\1,p' pom.xml)
bin=$PWD/distribution/full/target/natrium-$version/bin
server=$bin/nats-server
mapfile -t releases < <(cut -d' ' -f1 "$tests/compatibility/releases.txt")
[ -z "${CHROMIUM:-}" ] || export NATRIUM_CHROMIUM=$CHROMIUM

# shellcheck disable=SC2034 # .ci/run reads it
commit_steps=(tools lint verify rest testers cases churn differential migration)

release_steps() {
  printf '%s\n' build readme:{bash,zsh,pwsh,workflow} cases:{1,2,3} clients:{smoke-cli,nats-java,nats-py,nats-js} upgrades:{last,older} dashboard \
    standby:{nats-server,natrium}-{1,3} \
    packages:{single-file,start-ratio,service,statefulset,testcontainers,quarkus,micronaut,archetype,spring-boot-3,site} speed:{core,jetstream,startup}
}

# A copy without build output and git history, as a user has it after unpacking the sources.
enter_copy() { # name
  copy=$(mktemp -d "${TMPDIR:-/tmp}/${1:-sources}.XXXX")
  trap 'rm -rf "$copy"' EXIT
  git ls-files -z --cached --others --exclude-standard | tar --null --ignore-failed-read -T - -cf - | tar -C "$copy" -xf -
  cd "$copy" || exit
}

run_cases() { # machine pattern...
  local needs
  read -ra needs < <("$tests/cases/run.py" "$server" "${@:2}" --needs)
  try_to_provide "${needs[@]}" # run.py names each case that then lacks something
  "$bin/natrium" cache         # or the servers would train the class cache while they are tested
  "$tests/rig/machine.sh" "$1" "$tests/cases/run.py" "$server" "${@:2}"
}

# Ratios to nats-server differ between machines by more than the tolerance, so the release runs here too.
# Without the class cache, no server trains it during the measurement.
compare_speed() { # release core|jetstream
  local release modes='pub-16|1to1-16|1to1-1024|fan-100|fanin-8|pairs-8|queue-10|wild|hdr|rtt-16|churn'
  [ "$2" = core ] || modes='js-pub-1|js-pub-64|js-pub-4000|js-consume-1|js-workers-100'
  release=$("$tests/compatibility/build-release.sh" "$1")
  NATRIUM_CACHE=off distribution/bench/bench.sh compare --reference "$release/home/bin/nats-server" --natrium "$server" \
    --modes "$modes" --rounds 5 --tolerance 0.3
}

run_step() { # step
  local part=${1#*:}
  case $1 in
    tools | build) ;;
    lint | verify | rest | testers) use_jdk ;;
    *)
      use_jdk
      [ -x "$server" ] || { echo "ci: $bin has no server; build it first" >&2 && return 1; }
      ;;
  esac
  case $1 in
    tools) provide_all ;;
    lint) distribution/build/lint/lint.sh ;;
    verify) mvn -B -ntp verify ;;
    rest) MAVEN_OPTS="-XX:TieredStopAtLevel=4 ${MAVEN_OPTS:-}" mvn -B -ntp verify -Prest ;; # the static checks run long enough for the optimizing compiler
    testers) go -C "$tests" test -vet=off ./... ;;
    cases) run_cases standard always ;;
    churn | differential) "$tests/$1/run.sh" "$server" ci ;;
    migration)
      "$tests/migration/run.sh" "$server" ci
      "$tests/migration/run.sh" "$server" standby -takeovers 2 -origin-servers 1 -target-servers 1 -seed 3
      ;;

    build)
      provide mvn python3 cc go jdk
      use_jdk
      rm -rf distribution/server/packages/target
      mvn -B -q package -DskipTests
      ;;
    readme:bash)
      need nats npm chromium
      enter_copy "my sources"
      .ci/readme.sh
      export JAVA_TOOL_OPTIONS=-XX:ActiveProcessorCount=16 # no test may assume two cores
      mvn -B -ntp verify
      ;;
    readme:workflow) need actionlint pwsh nats && actionlint && enter_copy "my sources" && pwsh -NoProfile .ci/readme.ps1 ;;
    readme:*) need "$part" nats npm chromium && enter_copy "my sources" && .ci/readme.sh "$part" ;;
    cases:*) run_cases standard release --share "$part" 3 ;;
    clients:*) need nats ip curl unzip && CONF_JOBS=${CONF_JOBS:-3} "$tests/conformance/conformance-gate.sh" "$server" "$part" ;;
    upgrades:last) need nats openssl && "$tests/compatibility/run.sh" "$server" all "${releases[-1]}" ;;
    upgrades:older) need nats openssl && "$tests/compatibility/run.sh" "$server" short "${releases[@]:0:${#releases[@]}-1}" ;;
    standby:*)
      local flags=(-troubles -origin-servers "${part##*-}" -target-servers "${part##*-}")
      [ "${part%-*}" != natrium ] || flags+=(-origin natrium)
      need nats && "$tests/migration/run.sh" "$server" standby "${flags[@]}"
      ;;
    dashboard) need nats npm chromium && plugins/monitoring/src/test/browser/run.sh "$server" ;;
    packages:archetype) need nats && enter_copy && distribution/authoring/archetype/try-readmes.sh ;;
    packages:spring-boot-3)
      enter_copy
      mvn -B -q install -Dmaven.test.skip -am -pl distribution/libraries/junit,distribution/libraries/spring-boot
      mvn -B -ntp test -f distribution/server/packages/trials/spring-boot-3 "-Dnatrium.version=$version"
      ;;
    packages:site) need mkdocs && distribution/build/site/make-site.sh ;;
    packages:*) need nats jq rpmbuild zip unzip && try_to_provide helm && .ci/packages.sh "$part" ;;
    speed:startup) # the budget is a ratio to "java -version", and holds with the class cache
      "$bin/natrium" cache
      distribution/bench/bench.sh first --natrium "$bin/natrium" --rounds 9 --modes 'first-.*' --java "$JAVA_HOME/bin/java"
      distribution/bench/bench.sh embedded --jvms 1 --budget-ms 100
      ;;
    speed:*) compare_speed "${releases[-1]}" "$part" ;;
  esac
}
