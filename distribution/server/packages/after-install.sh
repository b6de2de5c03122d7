#!/bin/sh
# Runs after the installation or upgrade of the deb and of the rpm.
set -e
if ! getent passwd natrium >/dev/null; then
  useradd --system --user-group --home-dir /var/lib/natrium --no-create-home --shell /usr/sbin/nologin natrium
fi
# The configuration may hold passwords.
[ ! -e /etc/natrium/natrium.conf ] || chgrp natrium /etc/natrium/natrium.conf
install -d -o natrium -g natrium -m 750 /var/lib/natrium
# "natrium plugin install" has copied optional plugins of the former version.
for jar in /usr/lib/natrium/optional-plugins/*.jar; do
  id=${jar##*/natrium-plugin-}
  id=${id%%-[0-9]*}
  if grep -qs "io/natrium/$id/" "/usr/lib/natrium/plugins/$id.jar"; then
    cp -p "$jar" "/usr/lib/natrium/plugins/$id.jar"
  fi
done
# The cache of the former version is of no use, and the service may not delete it.
rm -rf /usr/lib/natrium/cache
(umask 022 && /usr/bin/natrium cache >/dev/null) || echo 'natrium: starts are slow until root runs "natrium cache"' >&2
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  if [ -e /run/natrium.was-active ]; then
    rm /run/natrium.was-active
    systemctl start natrium
  fi
  systemctl try-restart natrium-follow
fi
