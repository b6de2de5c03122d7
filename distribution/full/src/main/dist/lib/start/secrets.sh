# shellcheck shell=sh disable=SC2034,SC2154 # the parts of bin/nats-server share variables
# Moves credentials from the arguments to the environment, which the process list does not show.

secret=
for argument; do
  case $argument in
    -user | --user | -pass | --pass | -auth | --auth) secret=1 ;;
    -user=* | --user=* | -pass=* | --pass=* | -auth=* | --auth=* | *://*@*) secret=1 ;;
    migrate | balance | accept-loss) secret=1 ;;
  esac
done
if [ -n "$secret" ]; then
  count=$# index=0 hide=
  while [ "$index" -lt "$count" ]; do
    argument=$1 prefix=''
    shift
    if [ -z "$hide" ]; then
      case $argument in
        -user | --user | -pass | --pass | -auth | --auth) hide=next ;;
        -user=* | --user=* | -pass=* | --pass=* | -auth=* | --auth=*)
          hide=1 prefix=${argument%%=*}= argument=${argument#*=} ;;
        -*-user=* | -*-password=* | -*-token=* | -*-jwt=* | -*-seed=* | -*-nkey=* | --from=*@* | --to=*@* | --server=*@*)
          hide=1 prefix=${argument%%=*}= argument=${argument#*=} ;;
        -*=*://*@*) hide=1 prefix=${argument%%=*}= argument=${argument#*=} ;;
        *:*@* | *@*:*) hide=1 ;;
        -*=*) ;;
        -*-user | -*-password | -*-token | -*-jwt | -*-seed | -*-nkey) hide=next ;;
      esac
    fi
    case $hide in
      1)
        eval "NATRIUM_ARG_$index=\$argument; export NATRIUM_ARG_$index"
        argument="${prefix}[REDACTED:$index]"
        hide=
        ;;
      next) hide=1 ;;
    esac
    set -- "$@" "$argument"
    index=$((index + 1))
  done
fi
