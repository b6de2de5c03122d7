# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Moves credentials from the arguments to the environment, which the process list does not show.
# The launcher puts every value back, so hiding too much does no harm.

count=$# index=0 follows=
while [ "$index" -lt "$count" ]; do
  argument=$1 hide=$follows follows='' prefix=''
  shift
  name=${argument%%=*}
  case $name in
    -*user | -*pass | -*password | -*auth | -*token | -*jwt | -*seed | -*nkey | -*secret)
      if [ "$name" = "$argument" ]; then follows=1; else hide=${hide:-value}; fi
      ;;
  esac
  case $argument in
    -*=*@*) hide=${hide:-value} ;;
    *@*) hide=1 ;; # an address with credentials, with or without its scheme
    -*) ;;
    # The options of an archive, whose plugin alone knows which of them are secret.
    *=*) [ "$role" != command ] || hide=${hide:-value} ;;
  esac
  if [ -n "$hide" ]; then
    [ "$hide" != value ] || prefix="$name=" argument=${argument#*=}
    eval "NATRIUM_ARG_$index=\$argument; export NATRIUM_ARG_$index"
    argument="${prefix}[REDACTED:$index]"
  fi
  set -- "$@" "$argument"
  index=$((index + 1))
done
