# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Sets classes to the class path, cache to the file of the class cache, and use or make to the option for it.

classes=
for jar in "$home"/lib/*.jar; do
  classes=$classes:$jar
done
classes=${classes#:}

# Sets digest to a number that stands for what the jars in lib hold, all of their bytes. Up to 25.0.3
# the JVM takes the classes of a cache without looking whether a jar is still the same, and dates do not
# tell: every file of a reproducible build has the same one. The classes of plugins are no matter here:
# the JVM compares each one of them with the cache. No cksum, no digest, no cache.
read_digest() {
  digest=''
  sums=$(cd "$home/lib" && exec cksum ./*.jar 2>/dev/null) || return
  digest=0
  while read -r sum size _; do
    digest=$(((digest * 65599 + sum + size) % 70368744177664)) # 46 bits: nothing overflows
  done <<EOF
$sums
EOF
}

# Sets layout to the user's options that decide whether the JVM can use a cache, and variant to a name for
# them, so that servers that differ in them keep a cache each. Sets sizes to the limits on memory.
# The training gets these and no others: it must not write the server's logs or run its agents.
read_variant() {
  layout='' sizes='' variant='' signed='' large='' module_option=''
  set -f
  for word in $heap $given; do
    word=$module_option$word module_option=''
    case $word in
      --add-exports | --add-modules | --add-opens | --add-reads | --enable-native-access) module_option=$word= ;;
      --add-*=* | --enable-* | -XX:[+-]Use*GC | -XX:[+-]UseComp[ar]* | -XX:[+-]CompactStrings | \
        -XX:ObjectAlignmentInBytes=*)
        layout="$layout $word"
        ;;
      -Dnatrium.plugins.signers=*) signed=signed ;;
      -XX:MaxDirectMemorySize=* | -XX:M??RAM* | -XX:+UnlockExperimentalVMOptions) sizes="$sizes $word" ;;
      -Xmx* | -XX:MaxHeapSize=*)
        sizes="$sizes $word"
        to_mib "${word#-Xmx}"
        # From about 32 GiB on, the JVM does not compress its pointers.
        if [ "$mib" -ge 32767 ]; then large=large; else large=; fi
        ;;
    esac
  done
  set +f
  if [ -n "$layout$signed$large" ]; then
    variant=$(echo "$layout $signed $large" | cksum)
    variant=.v${variant%% *}
  fi
}

cache='' use='' make='' digest=''
[ "$NATRIUM_CACHE" != off ] && ! is_decided cache && [ -n "$best_build" ] && read_digest
if [ -n "$digest" ]; then
  read_variant
  archive=$best_build-$digest$variant.aot
  if [ -n "$NATRIUM_CACHE_DIR" ]; then
    cache=$NATRIUM_CACHE_DIR/$archive
  elif [ -w "$home" ]; then
    cache=$home/cache/$archive
  elif [ -r "$home/cache/$archive" ]; then
    cache=$home/cache/$archive # made when the image was built
  elif [ -r "$home/cache/$best_build-$digest.aot" ]; then
    cache=$home/cache/$best_build-$digest.aot # likewise, with other options: the JVM decides
  elif [ -n "$XDG_CACHE_HOME$HOME" ]; then
    # one folder for all installations of the user: the path of this one becomes part of the name
    name='' rest=${home#/}
    while :; do
      name=$name${rest%%/*}_
      case $rest in */*) rest=${rest#*/} ;; *) break ;; esac
    done
    cache=${XDG_CACHE_HOME:-$HOME/.cache}/natrium/$name$archive
  fi
fi
if [ -n "$NATRIUM_TRAIN" ]; then
  # a jar was changed since the server started that wants this cache: the next one sees to it
  [ "$cache" = "$NATRIUM_TRAIN" ] || exit 0
  options='' converted='' NATRIUM_JAVA_OPTS="$sizes $layout"
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  read_user_options
  make=-XX:AOTCacheOutput=$cache.$$
elif [ -n "$cache" ] && [ -r "$cache" ]; then
  # not one that was made before a jar was put in; the launcher makes it anew
  use=-XX:AOTCache=$cache
  # The JVM loads all classes of a cache at once, so there is a smaller one too.
  case $role in core | command) [ -r "${cache%.aot}.core.aot" ] && use=-XX:AOTCache=${cache%.aot}.core.aot ;; esac
  for jar in "$home"/lib/*.jar; do
    # shellcheck disable=SC3013 # every sh has -nt
    if [ "$jar" -nt "$cache" ]; then use=; fi
  done
fi

# The plugins that come with the server are on the class path as well, as copies that were made with the
# cache: the JVM keeps no classes of other class loaders ready to run. The server takes a plugin from
# there while its jar in plugins holds the same.
prepared='' key=''
if [ -n "$make" ]; then
  key=$NATRIUM_TRAIN_KEY
elif [ -n "$use" ] && [ -r "$cache.key" ]; then
  read -r key <"$cache.key"
fi
if [ -n "$key" ]; then
  key=${key#* }
  prepared=$cache.plugins-${key%% *}
  [ -d "$prepared" ] || prepared=
fi
if [ -n "$prepared" ]; then
  for jar in "$prepared"/*.jar; do
    classes=$classes:$jar
  done
fi
