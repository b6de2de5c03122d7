# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Makes the class cache with the JVM arguments in "$@", and exits. A JVM writes the cache as it ends, and the
# server that wants it may be gone by then, so neither can give the file its name.

lock=${cache%/*}/training.lock
mkdir "$lock" 2>/dev/null || exit 75 # the launcher tries again
trap 'rm -f "$cache.$$" "$cache.$$.config" "$lock/$$"; rmdir "$lock" 2>/dev/null' EXIT
: >"$lock/$$"
trap 'exit 1' HUP INT TERM
"$best/bin/java" "$@" || exit 1
[ -s "$cache.$$" ] || exit 1
trained=$digest
read_digest
[ "$digest" = "$trained" ] || exit 1 # changed on the way: it may hold classes of both
# to the disk before it gets its name, or a power loss could cut it short
sync "$cache.$$" 2>/dev/null || sync
size=$(wc -c <"$cache.$$")
core=${cache%.aot}.core.aot
rm -f "$core" # it was made with the former copies of the plugins
echo "$NATRIUM_TRAIN_KEY" $((size)) >"$cache.key.$$" &&
  mv -f "$cache.$$" "$cache" && mv -f "$cache.key.$$" "$cache.key" || exit 1
rm -f "$cache".[0-9]* # what killed trainings left
# Without the JetStream plugin, the smaller cache would be nearly the same.
for jar in "$home"/plugins/*jetstream*.jar; do :; done
if [ -r "$jar" ] && "$best/bin/java" -Dnatrium.train.core=true "$@" && [ -s "$cache.$$" ]; then
  sync "$cache.$$" 2>/dev/null || sync
  read_digest
  [ "$digest" = "$trained" ] && mv -f "$cache.$$" "$core"
fi
exit 0
