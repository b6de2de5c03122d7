# shellcheck shell=sh disable=SC2154 # the parts of bin/nats-server share variables
# Ends the script if this release was copied over another one, and names the jars of that one. The launcher
# cannot do this, because the JVM would take the other release's launcher if that sorts first.
# leftovers.bat has the same rules.

# Sets own to this release's jar whose name is $1 and a version; empty if there is none.
read_own_name() {
  own=${shipped#"${shipped%%" $1-"[0-9]*}"}
  own=${own# }
  own=${own%% *}
}

has_own() {
  case $1 in
    optional*) [ -e "$home/$1/$own" ] ;;
    *) [ -e "$home/lib/$own" ] || [ -e "$home/plugins/$own" ] ;;
  esac
}

# Adds the jar $2 of the folder $1 to replaced or unreplaced, unless it is the user's. Sets mixed if the
# server must not start with it. A plugin of another release may run unless this release's is there too,
# and users may have put other versions of third parties' libraries into lib.
sort_jar() {
  case $2 in *-sources.jar | *-javadoc.jar | *-tests.jar) return ;; esac
  stem=${2%%-[0-9]*}
  read_own_name "$stem"
  if [ -z "$own" ]; then
    # only the other release has it, if it has the version of that one's kernel
    kernel=natrium-kernel${2#"$stem"}
    case $shipped in *" $kernel "*) return ;; esac
    case $2 in natrium-*) [ -e "$home/lib/$kernel" ] && unreplaced="$unreplaced$line$1/$2" ;; esac
  elif has_own "$1"; then
    replaced="$replaced$line$1/$2"
    case $1/$2 in lib/natrium-* | plugins/natrium-*) mixed=1 ;; esac
  else
    case $2 in natrium-*) unreplaced="$unreplaced$line$1/$2" ;; esac
    case $1/$2 in lib/natrium-plugin-*) ;; lib/natrium-*) mixed=1 ;; esac
  fi
}

refuse_leftovers() {
  shipped=' ' replaced='' unreplaced='' mixed='' line='
  '
  while read -r stem version; do
    shipped="$shipped$stem-$version.jar "
    [ "$stem" = natrium-kernel ] && release=$version
  done <"$home/lib/start/jars.txt"
  for folder in lib plugins optional optional-plugins; do
    for jar in "$home/$folder"/*-[0-9]*.jar; do
      case $shipped in
        *" ${jar##*/} "*) ;;
        *) [ -e "$jar" ] && sort_jar "$folder" "${jar##*/}" ;;
      esac
    done
  done
  [ -n "$mixed" ] || return 0
  fail "$home holds Natrium $release and jars of another release.${replaced:+
Remove these files, which $release replaces:$replaced}${unreplaced:+
These files have no replacement here. Put those of $release in their place, or remove them if you do not need them:$unreplaced}"
}

# A server that runs from before the copy must still get its signals.
if [ -z "$signalling" ] && [ -r "$home/lib/start/jars.txt" ]; then
  refuse_leftovers
fi
