#!/bin/sh
# Runs before a removal or an upgrade. For a removal dpkg passes "remove" and rpm passes 0.
set -e
case $1 in
  remove | 0)
    if [ -d /run/systemd/system ]; then
      systemctl disable --now natrium natrium-follow
    fi
    rm -rf /usr/lib/natrium/cache
    # the copies that "natrium plugin install" has made
    for jar in /usr/lib/natrium/optional-plugins/*.jar; do
      id=${jar##*/natrium-plugin-}
      id=${id%%-[0-9]*}
      if grep -qs "io/natrium/$id/" "/usr/lib/natrium/plugins/$id.jar"; then
        rm "/usr/lib/natrium/plugins/$id.jar"
      fi
    done
    ;;
esac
