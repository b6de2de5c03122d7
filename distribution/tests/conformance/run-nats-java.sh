#!/bin/bash
# The Java client's own JUnit suite (sources and resources from its "tests" jar on Maven Central) against EXE.
#   run-nats-java.sh EXE [REGEX over class names, e.g. 'KeyValue|ObjectStore']
# JNATS_VERSION must be a release whose tests use RUNNER_VERSION's API (2.26.2 and 3.0.1 belong together).
HERE=$(cd "$(dirname "$0")" && pwd)
. "$HERE/lib.sh"
conf_begin nats-java "${1:-}"
FILTER=${2:-.}
JNATS_VERSION=${JNATS_VERSION:-2.26.2}
RUNNER_VERSION=${RUNNER_VERSION:-3.0.1}
START_TRIES=${START_TRIES:-200}
B=$CONF_WORK/build/nats-java-$JNATS_VERSION-$START_TRIES
JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java

if [ ! -f "$B/done" ]; then
  rm -rf "$B"; mkdir -p "$B/lib" "$B/home/src/test/java" "$B/home/src/test/resources" "$B/classes"
  cat >"$B/pom.xml" <<POM
<project><modelVersion>4.0.0</modelVersion><groupId>conformance</groupId><artifactId>nats-java</artifactId><version>1</version>
<dependencies>
 <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId><version>$JNATS_VERSION</version></dependency>
 <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId><version>$JNATS_VERSION</version><classifier>tests</classifier></dependency>
 <dependency><groupId>io.nats</groupId><artifactId>jnats-server-runner</artifactId><version>$RUNNER_VERSION</version></dependency>
 <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>5.14.1</version></dependency>
 <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><version>1.14.1</version></dependency>
 <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><version>1.14.1</version></dependency>
 <dependency><groupId>nl.jqno.equalsverifier</groupId><artifactId>equalsverifier</artifactId><version>3.19.4</version></dependency>
</dependencies></project>
POM
  (cd "$B" && mvn -q -B dependency:copy-dependencies -DoutputDirectory="$B/lib") >"$OUT/log/maven.log" 2>&1 ||
    die "dependencies did not resolve, see $OUT/log/maven.log"
  (cd "$B/home/src/test/resources" && unzip -qo "$B/lib/jnats-$JNATS_VERSION-tests.jar" && mv io ../java/ && rm -rf META-INF)
  rm "$B/lib/jnats-$JNATS_VERSION-tests.jar"
  mapfile -t sources < <(find "$B/home/src/test/java" -name '*.java')
  # The suite gives a server about 400 ms to listen. Startup time is tested elsewhere.
  sed -i -E "s/(setDefaultValidateTries|connectValidateTries)\([0-9]+\)/\1($START_TRIES)/" \
    "$B"/home/src/test/java/io/nats/client/{NatsTestServer,utils/TestBase}.java || die "the suite has changed"
  "${JAVA}c" -nowarn -proc:none -d "$B/classes" -cp "$B/lib/*" "${sources[@]}" \
    >"$OUT/log/javac.log" 2>&1 || die "tests did not compile, see $OUT/log/javac.log"
  cp -r "$B/home/src/test/resources/." "$B/classes/"
  touch "$B/done"
fi

export nats_server_path=$BIN/nats-server
junit() { # logname reportdir selectors...
  local log=$1 dir=$2; shift 2
  conf_group "$OUT/log/$log.log" "$JAVA" -Xmx1g -Djava.io.tmpdir="$TMPDIR" \
    -cp "$B/classes:$B/lib/*" org.junit.platform.console.ConsoleLauncher execute \
    --disable-banner --details=tree --disable-ansi-colors \
    --config junit.jupiter.execution.timeout.default=3m --reports-dir "$dir" "$@"
}

run_class() { # class
  local c=$1 r=$OUT/log/$1 t rc
  mkdir -p "$r"
  t=$(date +%s)
  junit "$c" "$r" --select-class "$c"; rc=$?
  python3 "$HERE/junit2tsv.py" "$r"/TEST-junit-jupiter.xml >"$r/tsv"
  [ -s "$r/tsv" ] || printf 'fail\t%s\t%s.(whole class: exit %s)\n' $(( $(date +%s) - t )) "$c" $rc >"$r/tsv"
  conf_add "$r/tsv" "$c" "$t"
}

cd "$B/home" || die "no $B/home"
mapfile -t files < <(grep -rlE '@(Test|ParameterizedTest)\b' src/test/java | sort)
for f in "${files[@]}"; do
  c=${f#src/test/java/}; c=${c%.java}; c=${c//\//.}
  [[ $c =~ $FILTER ]] || continue
  case $c in io.nats.compatibility.*) continue ;; esac
  conf_job "$c" run_class "$c"
done
conf_end
