# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Reads the user's JVM options from every place where the JVM will, so that ours can give way.
#
#   given          the options, in the JVM's order
#   decided        the names of the settings that they decide
#   options        conf/jvm.options if the JVM can read it; otherwise converted has its options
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
    -Xshare:on | -Xshare:auto) [ "$best_major" -ge 25 ] && decided="$decided cache " ;; # refused beside AOTCache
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
    piece=${piece%[[:cntrl:]]}
    case $2$quote$piece in [1-9]'#'*) break ;; esac
    while :; do
      plain=${piece%%[\"\']*}
      word=$word$plain piece=${piece#"$plain"}
      [ -n "$piece" ] || break
      mark=${piece%"${piece#?}"} piece=${piece#?}
      case $quote in '') quote=$mark ;; "$mark") quote='' ;; *) word=$word$mark ;; esac
    done
    if [ -n "$quote" ]; then
      word="$word "
    elif [ -n "$word" ]; then
      note_option "$3$word" "$2"
      word='' quote=''
    fi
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
  read_words "$converted $NATRIUM_JAVA_OPTS $_JAVA_OPTIONS" 0
  set +f
}

options='' converted='' file_defaults=''
[ -z "$signalling" ] && [ -r "$home/conf/jvm.options" ] && options=$home/conf/jvm.options
# Java reads no byte order mark and no UTF-16 in such a file, so its options go on the command line.
if [ -n "$options" ]; then
  read -r line <"$options"
  case $line in
    '' | [#-]*) ;;
    *)
      case $(od -An -N2 -tx1 "$options") in
        *'ef bb'*) converted=$(tail -c +4 "$options") options= ;;
        *'ff fe'* | *'fe ff'*)
          converted=$(iconv -f UTF-16 -t UTF-8 "$options") || fail "save $options as UTF-8"
          options=
          ;;
      esac
      file_defaults=$(printf '%s\n' "$converted" | sed -n 's/^#default: //p' | tr '\r\n' '  ')
      converted=$(printf '%s\n' "$converted" | sed 's/#.*//' | tr '\r\n' '  ')
      ;;
  esac
fi
read_user_options
