#!/bin/sh
# Runs the server as user 1000, or as the user that the container was given.
set -eu
export NATRIUM_DATA_DIR="${NATRIUM_DATA_DIR-/data}"

# Flags go to the server. Anything else is a command, such as "natrium import-store /data".
case ${1:--} in
  -*) set -- nats-server "$@" ;;
esac
[ "$(id -u)" = 0 ] || exec "$@"

# The fsGroup of a pod is a supplementary group, without which its tokens and secrets are unreadable.
groups=1000
for group in $(id -G); do
  case $group in 0 | 1000) ;; *) groups=$groups,$group ;; esac
done
unprivileged="setpriv --reuid 1000 --regid 1000 --groups $groups --inh-caps -all --no-new-privs"
if ! $unprivileged true; then
  echo 'natrium: this container may not change its user: start it with --user 1000:1000, or with runAsUser' >&2
  exit 1
fi
# A new volume of Kubernetes belongs to root, and so does what the image "nats" has written.
# Files keep their fsGroup, or the kubelet would change them all back at each start.
for store in /data /tmp/nats; do
  if [ -w $store ]; then
    { chown -R -P --from=0:0 1000:1000 $store && chown -R -P --from=0 1000 $store; } ||
      echo "natrium: user 1000 may be unable to write to $store" >&2
  fi
done
exec $unprivileged "$@"
