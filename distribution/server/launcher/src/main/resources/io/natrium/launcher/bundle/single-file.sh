# shellcheck shell=sh disable=SC2154,SC3013 # SingleFile.java puts the variables in front; every sh of Linux has -ef
#
# Natrium in one file: this script, and from byte $archive_at on a tar.gz of an installation with its
# Java runtime. The script unpacks that once, and then becomes the server.
#
# Each copy gets a directory of its own, BUILD.PID, and counts only once it has the file "origin". So a
# start never sees half a copy, and a damaged one is not repaired but replaced. Whoever uses a copy
# keeps its directory open as descriptor 9.

fail() {
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit 1
}

unusable() {
  fail "$1; set NATRIUM_CACHE_DIR to a directory that only this user can write to, on a writable file system without noexec"
}

has() {
  command -v "$1" >/dev/null
}

need() {
  for tool; do
    has "$tool" || fail "the program $tool is needed, and is not on the PATH"
  done
}

read_user() {
  [ -r /proc/self/status ] || fail 'this file needs Linux, with /proc mounted'
  while read -r field _ id _; do
    case $field in
      Uid:) uid=$id ;;
      Gid:) gid=$id && break ;;
    esac
  done </proc/self/status
}

# Sets copies to this user's directory of unpacked copies, as a path without links.
find_cache() {
  base=${NATRIUM_CACHE_DIR:-${CACHE_DIRECTORY%%:*}}
  base=${base:-$XDG_CACHE_HOME}
  if [ -z "$base" ]; then
    # shellcheck disable=SC3067 # every sh of Linux has -O
    if [ -d "$HOME" ] && [ -O "$HOME" ]; then base=$HOME/.cache; else base=${TMPDIR:-/tmp}; fi
  fi
  case $base in /*) ;; *) base=$PWD/$base ;; esac
  if [ ! -d "$base/natrium-$uid" ]; then
    need mkdir
    error=$(umask 077 && mkdir -p "$base/natrium-$uid" 2>&1) || unusable "cannot write to $base ($error)"
  fi
  copies=$(cd -P "$base" && pwd) || unusable "cannot enter $base"
  copies=${copies%/}/natrium-$uid
  case $copies in *:*) unusable "Java cannot run from $copies, which has a colon" ;; esac
}

# Whoever can write to the cache, or can replace a directory above it, could run code as this user.
check_cache() {
  set --
  above=$copies
  while [ -n "$above" ]; do
    set -- "$above" "$@"
    above=${above%/*}
  done
  set -- / "$@"
  facts=$(stat -c %A:%g:%u "$@") || unusable "cannot examine $copies"
  admin=
  for fact in $facts; do
    : "${admin:=${fact##*:}}" # the owner of /: in a user namespace root has another number
    case ${fact##*:} in 0 | "$admin" | "$uid") ;; *) unusable "$1 belongs to another user" ;; esac
    case $fact:$gid in
      d????-??-?:* | d????????[tT]:*) ;;
      d???????-?:"$uid":*:"$uid") ;; # the user's private group
      d*) unusable "others can write to $1" ;;
      *) unusable "$1 is a link" ;;
    esac
    shift
  done
  case $fact in d????-??-?:*:"$uid") ;; *) unusable "$copies is not private to this user" ;; esac
}

# Marks $copy as used, until this process ends.
hold() {
  { command exec 9<"$copy"; } 2>/dev/null || return
  if has flock; then flock -s 9 2>/dev/null; fi
  return 0
}

# Sets copy to a complete one whose files have kept their sizes and times. Reading them all would
# take longer than the start.
find_copy() {
  for copy in "$copies/$build".*; do
    [ -f "$copy/origin" ] && hold && [ -f "$copy/origin" ] && [ -x "$copy/runtime/bin/java" ] &&
      [ "$(cd "$copy" && with_files exec stat -c '%s %Y' 2>/dev/null)" = "$stamps" ] && return
  done
  exec 9<&-
  copy=
  return 1
}

# The training of the class cache runs in the copy, and may outlive its server.
is_used() {
  for process in /proc/[0-9]*; do
    if [ "$process/fd/9" -ef "$1" ] || [ "$process/cwd" -ef "$1" ]; then return 0; fi
  done
  return 1
}

# A copy is not old while it is being begun, or if it has other plugins and its file is still there.
is_old() {
  if [ ! -f "$1/origin" ]; then
    [ -d "$1/bin" ] || [ "${1##*.}" = $$ ] || [ ! -d "/proc/${1##*.}" ]
    return
  fi
  its=${1##*/}
  [ "${its%-*}" = "${build%-*}" ] && return
  IFS= read -r origin <"$1/origin"
  [ -f "$origin" ] && [ -r "$origin" ] || return 0
  { read -r _ && read -r second; } <"$origin" || return 0
  [ "$second" != "build=${its%.*}" ]
}

remove_old_copies() {
  for other in "$copies"/????????-????????????????.[0-9]*; do
    if [ "$other" != "$copy" ] && [ -d "$other" ] && [ -w "$other" ] && is_old "$other"; then
      # The lock also shows users in other containers. A start holds a copy before it looks for
      # "origin", so the second search finds whoever came in between.
      # shellcheck disable=SC2094 # the descriptor is only for the lock
      {
        if ! has flock || flock -n 7; then
          is_used "$other" || { rm -f "$other/origin" && ! is_used "$other" && rm -rf "$other"; }
        fi
      } 2>/dev/null 7<"$other"
    fi
  done
}

# Fills $copy. Runs in a subshell, so the server keeps the caller's directory and umask.
extract() (
  cd "$copy" || exit
  umask 077
  unset TAR_OPTIONS GZIP JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  error=$({ tail -c "+$archive_at" "$NATRIUM_FILE" | gzip -dc | tar -xf -; } 2>&1)
  if [ "$(with_files sha256sum 2>/dev/null | sha256sum)" != "$checksum  -" ]; then
    printf '%s\n' "$error" | tail -n 3 >&2
    tail -c "+$archive_at" "$NATRIUM_FILE" | gzip -t 2>/dev/null || fail 'this file is damaged or incomplete; copy it again'
    unusable "the unpacked files fail their check: $copies needs $megabytes MB of free space"
  fi
  if ! error=$(runtime/bin/java -Xmx16m -version 2>&1); then
    case $(LC_ALL=C runtime/bin/java -fullversion 2>&1) in
      *'Permission denied'*) unusable "programs cannot run from $copies, which may be mounted noexec" ;;
    esac
    fail "its Java runtime does not run here; it needs Linux on $processor with glibc: $error"
  fi
  with_files sync 2>/dev/null # a power loss must not leave "origin" without the files
  printf '%s\n' "$NATRIUM_FILE" >origin || unusable "cannot write to $copies"
)

unpack() {
  need mkdir rm tail gzip tar sha256sum sync
  remove_old_copies
  copy=$copies/$build.$$
  while [ -e "$copy" ]; do copy=${copy}0; done
  error=$(mkdir -m 700 "$copy" 2>&1) || unusable "cannot write to $copies ($error)"
  hold
  extract && return
  rm -rf "$copy"
  exit 1
}

unset NATRIUM_FILE NATRIUM_UNPACKED # so that they are not exported
case $0 in /*) NATRIUM_FILE=$0 ;; *) NATRIUM_FILE=$PWD/$0 ;; esac
need stat
read_user
find_cache
check_cache
if find_copy; then
  remove_old_copies
else
  # There is nothing to reload or to shut down yet. Process 1 gets only the signals that it traps.
  trap : HUP USR1
  trap 'exit 0' INT TERM USR2
  # Without flock, two first starts unpack a copy each, and a later start removes one.
  exec 8<"$copies"
  if has flock; then flock 8 2>/dev/null; fi
  find_copy || unpack
  exec 8<&-
  trap - HUP USR1 INT TERM USR2
fi

# The class cache goes into the copy, and is removed with it.
unset NATRIUM_CACHE_DIR
NATRIUM_UNPACKED=$copy
# shellcheck disable=SC1091 # the start script of the installation
. "$NATRIUM_UNPACKED/bin/nats-server"
exit
