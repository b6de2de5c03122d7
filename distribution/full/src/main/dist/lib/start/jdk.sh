# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Chooses the JDK. Sets best to its folder, and best_major and best_build to its version.

first_supported=25 last_tested=25

# Sets major and rank from version: 25.0.3 has the rank 25000003.
rank_version() {
  [ -n "$version" ] || return 1
  [ -n "$build" ] || build=$version
  IFS=. read -r major minor patch rest <<EOF
$version
EOF
  major=${major%%[!0-9]*} minor=${minor%%[!0-9]*} patch=${patch%%[!0-9]*}
  rank=$((${major:-0} * 1000000 + ${minor:-0} * 1000 + ${patch:-0}))
}

# Reads version, rank and build of the JDK in folder $1 from its release file.
read_release() {
  jdk=$1 version='' build=''
  [ -r "$1/release" ] && [ -x "$1/bin/java" ] || return 1
  while IFS='=' read -r key value; do
    case $key in
      JAVA_RUNTIME_VERSION) build=${value#\"} build=${build%\"} ;;
      JAVA_VERSION) version=${value#\"} version=${version%\"} ;;
    esac
    [ -n "$version" ] && [ -n "$build" ] && break
  done <"$1/release"
  rank_version
}

# The same for the program $1, which may be a link or a shim. Only a shim costs the start of a JVM.
identify() {
  [ -x "$1" ] || return 1
  read_release "${1%/bin/java}" && return
  target=$(readlink -f "$1" 2>/dev/null) && read_release "${target%/bin/java}" && return
  settings=$(
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    "$1" -Xmx16m -XshowSettings:properties -version 2>&1 </dev/null
  ) || return
  while read -r key _ value; do
    case $key in
      java.home) jdk=$value ;;
      java.version) version=$value ;;
      java.runtime.version) build=$value ;;
    esac
  done <<EOF
$settings
EOF
  [ -x "$jdk/bin/java" ] && rank_version
}

# Takes the JDK that was read last, if it will do and is the newest so far. An untested one is the last resort.
consider() {
  [ "${linked_major:-$major}" = "$major" ] || return
  merit=$rank
  [ "${major:-0}" -gt $last_tested ] || merit=$((rank + 1000000000))
  if [ "${major:-0}" -lt $first_supported ]; then
    too_old=${too_old:-" ($jdk is Java $version)"}
  elif [ "$merit" -gt "$best_merit" ]; then
    best=$jdk best_merit=$merit best_major=$major best_build=$build
  fi
}

# Whether that JDK is a runtime cut down for another application, without the module for signals.
is_cut_down() {
  [ -r "$jdk/release" ] || return 1
  while IFS='=' read -r key value; do
    [ "$key" = MODULES ] || continue
    case $value in *jdk.unsupported[\ \"]*) return 1 ;; *) return 0 ;; esac
  done <"$jdk/release"
  return 1
}

search() {
  old_ifs=$IFS IFS=:
  # shellcheck disable=SC2086 # a list
  set -- $PATH
  IFS=$old_ifs
  for dir; do
    [ -x "$dir/java" ] && read_release "${dir%/bin}" && consider
  done
  for dir in ${NATRIUM_JAVA_DIRS-/usr/lib/jvm/* /usr/java/* /usr/local/java/* /opt/java/* /opt/*jdk* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "$HOME"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOMEBREW_PREFIX:-/opt/homebrew}"/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "${HOMEBREW_PREFIX:-/home/linuxbrew/.linuxbrew}"/opt/openjdk*/libexec \
    "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/*}; do
    # the links beside the folders name the same JDKs again
    [ ! -h "$dir" ] && read_release "$dir" && consider
  done
  for dir; do
    { [ -z "$best" ] || [ "$best_major" -gt $last_tested ]; } && identify "${dir:-.}/java" && consider
  done
}

# "natrium bundle" loads the plugins to check them, so it runs on the JDK that they are to run on.
# If that one is for another machine, it runs on a JDK of the same feature release, whose jlink can link it.
linked_major=''
if [ "${1-}" = bundle ]; then
  NATRIUM_CACHE=off previous=''
  for argument; do
    [ "$previous" = --jdk ] && argument=--jdk=$argument
    case $argument in
      --jdk=?*)
        if [ -x "${argument#*=}/bin/jlink" ] && "${argument#*=}/bin/java" -fullversion >/dev/null 2>&1; then
          NATRIUM_JAVA=${argument#*=}
        elif read_release "${argument#*=}" && [ -e "$jdk/bin/jlink" ]; then
          linked_major=$major
          [ "$major" -ge $first_supported ] || fail "the JDK of --jdk is Java $version: $first_supported or newer is needed"
        fi
        ;;
    esac
    previous=$argument
  done
fi

best='' best_merit=0 best_major=0 best_build='' too_old=''
if [ -n "$NATRIUM_JAVA" ]; then
  case $NATRIUM_JAVA in
    */bin/java) best=${NATRIUM_JAVA%/bin/java} ;;
    *) best=${NATRIUM_JAVA%/} ;;
  esac
  [ -x "$best/bin/java" ] || fail "NATRIUM_JAVA=$NATRIUM_JAVA is no JDK: $best/bin/java is missing"
  if identify "$best/bin/java"; then
    best_major=$major best_build=$build
    [ "$major" -ge $first_supported ] || fail "NATRIUM_JAVA=$NATRIUM_JAVA is Java $version: $first_supported or newer is needed"
  fi
else
  [ -z "$linked_major" ] && identify "$home/runtime/bin/java" && consider
  [ -z "$best" ] && [ -n "$JAVA_HOME" ] && identify "${JAVA_HOME%/}/bin/java" && ! is_cut_down && consider
  [ -n "$best" ] || search
fi
[ -n "$best" ] || [ -z "$linked_major" ] ||
  fail "the JDK of --jdk is for another machine. Linking it needs a JDK $linked_major for this one: install one, or name it with NATRIUM_JAVA"
[ -n "$best" ] || fail "no JDK $first_supported or newer found$too_old: install one, or name it with JAVA_HOME or NATRIUM_JAVA"
