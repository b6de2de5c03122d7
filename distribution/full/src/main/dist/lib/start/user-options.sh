# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Reads the user's JVM options from every place where the JVM will, so that ours can give way.
#
#   given          the options, in the JVM's order
#   decided        the names of the settings that they decide
#   options        conf/jvm.options if the JVM can read it; otherwise converted has its options, one a line
#   file_defaults  the options in that file's "#default:" lines, which count as ours

# Sets setting to the name of what option $1 decides. Options that overrule each other share one.
name_setting() {
  setting=${1#-XX:}
  setting=${setting#[+-]}
  setting=${setting%%=*}
  case $setting in
    Xmx* | MaxRAM* | MinRAM*) setting=MaxHeapSize ;;
    Xms* | InitialRAM* | MinHeapSize) setting=InitialHeapSize ;;
    Xmn* | NewRatio) setting=MaxNewSize ;;
    Xss*) setting=ThreadStackSize ;;
    Xminf* | Xmaxf* | M??HeapFreeRatio) setting=HeapFreeRatio ;;
    CompileThreshold | Tier[34]*Threshold) setting=CompileThresholdScaling ;;
    G1IHOP) [ "$best_major" -lt 27 ] || setting=InitiatingHeapOccupancyPercent ;;
    Xlog* | verbose*) setting=Xlog ;;
  esac
}

is_decided() {
  case $decided in *" $1 "*) return 0 ;; esac
  return 1
}

# Notes option $1, which is $2 files deep.
note_option() {
  case $1 in
    --add-*) given="$given $1"; return ;;
    @*) read_file "${1#@}" "$2"; return ;;
    -XX:VMOptionsFile=*) read_file "${1#*=}" "$2"; return ;;
    -XX:Flags=*) read_file "${1#*=}" "$2" -XX:; return ;;
    -XX:-UseSerialGC | -XX:+UseG1GC | -XX:+UseParallelGC | -XX:+UseZGC | -XX:+UseShenandoahGC | -XX:+UseEpsilonGC | \
      -XX:+AggressiveHeap) decided="$decided collector " ;;
    -Xmn* | -XX:MaxNewSize=* | -XX:NewRatio=*) decided="$decided NewSize " ;;
    -XX:-UseCompressedClassPointers | -XX:LockingMode=[01]) decided="$decided UseCompactObjectHeaders " ;;
    -Xmx* | -XX:MaxHeapSize=*) given_heap=${1#-Xmx} ;;
    -Xms* | -XX:InitialHeapSize=* | -XX:MinHeapSize=*) given_initial=${1#-Xms} ;;
    -XX:MaxDirectMemorySize=*) given_direct=$1 ;;
    -XX:AOTMode=on | -XX:AOTMode=auto) ;;
    -Xshare:on | -Xshare:auto) decided="$decided cache " ;; # refused beside AOTCache
    -Xshare:* | -XX:AOTMode=* | -XX:AOTCache* | -XX:AOTConfiguration=* | -XX:SharedArchiveFile=* | \
      -XX:ArchiveClassesAtExit=* | -XX:*ClassList*) decided="$decided cache " ;;
  esac
  name_setting "${1%% *}"
  given="$given ${1%% *}" decided="$decided $setting "
}

# Notes the options in text $1, which is $2 files deep, each with the prefix $3. Quotes may enclose blanks.
read_words() {
  word='' quote=''
  for piece in $1; do
    comment=''
    piece=${piece%[[:cntrl:]]}
    while :; do
      plain=${piece%%[\"\']*}
      case $2:$quote:$plain in [1-9]::*'#'*) word=$word${plain%%'#'*} comment=1; break ;; esac
      word=$word$plain piece=${piece#"$plain"}
      [ -n "$piece" ] || break
      mark=${piece%"${piece#?}"} piece=${piece#?}
      case $quote in '') quote=$mark ;; "$mark") quote='' ;; *) word=$word$mark ;; esac
    done
    set -- "$1" "$2" "$3" "$comment" # a nested file changes the variables
    if [ -n "$quote" ]; then
      word="$word "
    elif [ -n "$word" ]; then
      [ "$2" = "$converting" ] && converted=$converted$word$newline
      note_option "$3$word" "$2"
      word='' quote=''
    fi
    [ -z "$4" ] || break
  done
}

read_lines() {
  while read -r line || [ -n "$line" ]; do
    case $line in
      '#default: '*) line=${line#* }; file_defaults="$file_defaults ${line%[[:cntrl:]]}" ;;
      '' | '#'*) ;;
      *) read_words "$line" "$1" "$2" ;;
    esac
  done
}

# A pipe can be read only once, and the JVM reports a file that is missing or nested too deeply.
read_file() {
  case $1 in /*) file=$1 ;; *) file=${NATRIUM_TRAIN_FROM:-.}/$1 ;; esac
  if [ -f "$file" ] && [ -r "$file" ] && [ "$2" -lt 3 ]; then read_lines $(($2 + 1)) "$3" <"$file"; fi
}

read_user_options() {
  decided='' given_heap='' given_initial='' given_direct='' logs_early=''
  set -- "$home"/plugins/*.jvmargs
  set -f
  for file; do read_file "$file" 0; done
  given='' # the class cache's key covers those files
  read_words "$JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS" 0
  is_decided Xlog && logs_early=1
  [ -n "$options" ] && read_file "$options" 0
  if [ -n "$decoded" ]; then
    converting=1 # the depth of the file's own options
    read_lines 1 <<EOF
$decoded
EOF
    converting='' decoded=''
  fi
  for option in $NATRIUM_JAVA_OPTS; do note_option "$option" 0; done # quotes mean nothing there
  read_words "$_JAVA_OPTIONS" 0
  set +f
}

options='' decoded='' converting='' converted='' file_defaults='' newline='
'
[ -z "$signalling" ] && [ -r "$home/conf/jvm.options" ] && options=$home/conf/jvm.options
# The JVM reads no byte order mark in such a file. If the file begins with neither an option nor a comment,
# the launcher decodes it, and its options go on the command line.
if [ -n "$options" ]; then
  read -r line <"$options"
  case $line in
    '' | [[:space:]#\"\'-]*) ;;
    *)
      decoded=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS &&
        "$best/bin/java" -Xlog:disable -Xmx16m -cp "$home/lib/*" io.natrium.launcher.cli.OptionsFile "$options") ||
        fail "cannot read $options"
      options=
      ;;
  esac
fi
read_user_options
