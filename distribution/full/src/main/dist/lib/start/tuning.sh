# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Sets tuning to our JVM options, on settings that the user has left open.
# docs/internals/jvm.md has the reasons.

prefer() {
  for option; do
    if [ -n "$decided" ]; then
      name_setting "$option"
      is_decided "$setting" && continue
    fi
    tuning="$tuning $option"
  done
}

# Some builds of a JDK lack a compiler or 64-bit headers, and with them their options.
tuning=-XX:+UnlockDiagnosticVMOptions
prefer -XX:+IgnoreUnrecognizedVMOptions -XX:+ExitOnOutOfMemoryError -XX:MetaspaceSize=64m
# That exit has the status 3, with which "migrate follow" says that it must not be started again.
[ "${1-}" != migrate ] || prefer -XX:+CrashOnOutOfMemoryError -XX:+SuppressFatalErrorMessage -XX:-CreateCoredumpOnCrash
# These would undo the logging options that the JVM reads before them.
[ -n "$logs_early" ] || tuning="$tuning -Xlog:disable -Xlog:all=error:stderr"

# Reflection is rare, and its faster way takes long to prepare. Netty's events for the flight recorder
# would load all of the recorder during the first TLS handshake.
prefer -Djdk.reflect.useNativeAccessorOnly=true -Dio.netty.jfr.enabled=false

tuning="$tuning --enable-native-access=ALL-UNNAMED"
prefer --sun-misc-unsafe-memory-access=allow
# The class cache would hold machine code for the processor that made it, and an image runs on others.
prefer -XX:-AOTAdapterCaching

prefer -XX:+UseCompactObjectHeaders -XX:TrimNativeHeapInterval=10000

# With less inlining the optimizing compiler takes half the time, and its code is as fast.
prefer -XX:FreqInlineSize=120 -XX:MaxInlineLevel=7 -XX:InlineSmallCode=1000

# Half of a start's processor time would go into compiling code that only a start runs. So the compilers
# wait $others times as long as usual, except for our code, Netty, MicroRaft, and what each commit runs
# of Chronicle Queue and FileChannel.
others=10 ours=0.1 profile_delay=4 start_only=''
if [ -n "$make" ]; then
  # A training starts a dozen servers, and every server compiles at once what the training has compiled.
  others=1000 ours=0.001
  start_only='kernel.plugin.classpath kernel.plugin.lifecycle kernel.plugin.pf4j spi.config shared.config'
  # Every server optimizes at once what the training has optimized, so that is the hottest code only.
  prefer -XX:Tier4InvocationThreshold=300000 -XX:Tier4CompileThreshold=600000
  prefer -XX:Tier4BackEdgeThreshold=1000000
elif [ "$role" = jetstream ] && ! is_decided CompileThresholdScaling; then
  # Watches, commits and uploads run much code a few times a second. Interpreted, it holds up other clients.
  others=4 ours=0.25 profile_delay=60
  prefer -XX:Tier3InvocationThreshold=20 -XX:Tier3MinInvocationThreshold=5 -XX:Tier3CompileThreshold=400
  prefer -XX:Tier0InvokeNotifyFreqLog=4
elif [ -n "$use" ]; then
  others=6
fi
if [ -n "$use" ]; then
  # The cache queues thousands of methods, and the JVM matches each exception against all of them for each
  # compilation. So there are no exceptions, and a method that has stopped running leaves the queue.
  ours=''
  prefer -XX:TieredOldPercentage=100000
  # What was cold in the training would stay slow for 100 to 250 times as many calls as usual.
  prefer -XX:Tier0ProfileDelayFactor=1 "-XX:Tier2ProfileDelayFactor=$profile_delay"
fi
tuning="$tuning -XX:CompileCommand=quiet"
if ! is_decided CompileThresholdScaling; then
  tuning="$tuning -XX:CompileThresholdScaling=$others"
  for package in ${ours:+net.openhft sun.nio.ch io}; do
    tuning="$tuning -XX:CompileCommand=CompileThresholdScaling,$package.*::*,$ours"
  done
  # The last command that matches a method counts.
  for package in $start_only; do
    tuning="$tuning -XX:CompileCommand=CompileThresholdScaling,io.natrium.$package.*::*,0.1"
  done
fi

# The threads of all plugins stay in these methods for life. Compiled, they can refer to a class of one
# plugin, and the threads of the others would then keep all its classes after it is unloaded.
tuning="$tuning -XX:CompileCommand=exclude,io.natrium.kernel.plugin.execution.PluginThreads::runTracked"
tuning="$tuning -XX:CompileCommand=exclude,java.util.concurrent.ThreadPoolExecutor::runWorker"

# The JVM's own threads would wake an idle server 5 to 25 times a second, to tidy up and to count.
prefer -XX:AsyncDeflationInterval=30000 -XX:ServiceThreadCleanupInterval=30000

# A small container on a large node sees all its cores. The JVM would take up to 18 compiler threads
# and glibc an arena for each thread, and each of those keeps the most memory that it has needed.
if [ -n "$limit" ] && [ "$limit" -lt $((800 * 1048576)) ]; then
  prefer -XX:CICompilerCount=2
  case $given in *-Dnatrium.small=true*) ;; *) export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}" ;; esac
fi

# "natrium bundle --small" asks for these savings.
case $given in
  *-Dnatrium.small=true*)
    prefer --finalization=disabled
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-1}" # glibc would give each thread an arena
    ;;
esac

# shellcheck disable=SC2086 # lists
prefer $file_defaults $heap $direct
