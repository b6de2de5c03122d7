#!/bin/sh
# Flags go to the server. Anything else is a command, such as "natrium import-store /data".
case ${1:--} in
  -*) exec nats-server "$@" ;;
  *) exec "$@" ;;
esac
