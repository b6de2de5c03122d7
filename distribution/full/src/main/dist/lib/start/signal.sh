# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Sends the signal of --signal without a JVM if it can, and otherwise sets signalling.

# A container's preStop hook runs within the server's memory limit, where a second JVM may not fit.
request='' signalling=''
case $#:${1-} in
  1:-sl=* | 1:--sl=* | 1:-signal=* | 1:--signal=*) request=${1#*=} ;;
  2:-sl | 2:--sl | 2:-signal | 2:--signal) request=$2 ;;
esac
case $request in
  stop=*) signal=KILL ;;
  quit=*) signal=INT ;;
  term=*) signal=TERM ;;
  reopen=*) signal=USR1 ;;
  reload=*) signal=HUP ;;
  ldm=*) signal=USR2 ;;
  *) signal= ;;
esac
if [ -n "$signal" ]; then
  pid=${request#*=}
  if [ -f "$pid" ] && [ -r "$pid" ]; then
    { read -r pid rest; read -r more; } <"$pid"
    pid=$pid${rest:+ }${more:+ }
  fi
  case $pid in
    '' | 0* | *[!0-9]* | ??????????*) ;;
    *) kill -s "$signal" "$pid" 2>/dev/null && exit 0 ;;
  esac
fi
# The launcher searches for servers and words the errors, without the server's heap and agents.
if [ -n "$request" ]; then
  signalling=1 NATRIUM_JAVA_OPTS='-Xmx16m -XX:TieredStopAtLevel=1' NATRIUM_CACHE=off
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
fi
